import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import type { AnyMachine } from '../../music-raft/library/machine/machine.ts'
import { Warnings } from '../../music-raft/library/machine/warnings.ts'
import { Replica as LibraryReplica } from '../../music-raft/library/replica/replica.ts'
import { Replica } from '../../music-raft/server/replica.ts'
import { entryKinds } from '../../music-raft/shell/entry-kinds.ts'
import type { ControlRecord } from '../../music-raft/shell/storage/records.ts'
import { RaftCluster } from '../../music-raft/test/cluster.ts'
import { Cluster } from '../../music-raft/test/library/cluster.ts'
import { COORDINATOR_RECORDS } from '../../picture-2pc/protocol/coordinator-io.ts'
import { PARTICIPANT_RECORDS } from '../../picture-2pc/protocol/participant-records.ts'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { concurrency } from '../runner/budget.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import {
  LIBRARY_NODES,
  MUSIC_NODES,
  machine,
  musicContent,
  PARTICIPANTS,
  pictureContent,
} from './every-kind.ts'
import { storedKinds } from './stored-kinds.ts'

const FOLDER = join(import.meta.dirname, '../../../test/released')
const ARCHIVES = readdirSync(FOLDER).filter((name) => name.endsWith('-every-kind.tar.gz'))
const CONTROL_RECORDS: Record<ControlRecord['kind'], true> = {
  hardState: true,
  truncate: true,
  discard: true,
  release: true,
  cluster: true,
}

/** Returns what the release answered on these disks. */
function unpack(archive: string, into: string): Record<string, unknown> {
  execFileSync('tar', ['-xzf', join(FOLDER, archive), '-C', into])
  return JSON.parse(readFileSync(join(into, 'content.json'), 'utf8'))
}

test('every kind of entry and record that this build can store is in an archive', async () => {
  const library = new LibraryReplica(
    machine as unknown as AnyMachine,
    new Warnings(() => undefined),
  )
  const missing = new Set(
    Object.entries({
      music: [
        ...entryKinds(new Replica().kinds).keys(),
        ...Object.keys(CONTROL_RECORDS),
        'snapshot',
      ],
      library: [...Object.keys(library.kinds), 'snapshot'],
      coordinator: [...Object.keys(COORDINATOR_RECORDS), 'checkpoint'],
      participant: [...Object.keys(PARTICIPANT_RECORDS), 'checkpoint'],
    }).flatMap(([owner, kinds]) => kinds.map((kind) => `${owner} ${kind}`)),
  )
  for (const archive of ARCHIVES) {
    const folder = temporaryFolder('kinds-')
    unpack(archive, folder)
    for (const kind of await storedKinds(folder)) missing.delete(kind)
  }
  assert.deepEqual(
    [...missing],
    [],
    `No archive has ${[...missing].join(', ')}: see record-archive.ts`,
  )
})

for (const archive of ARCHIVES) {
  describe(`on the disks of ${archive}, this build answers as the release did`, {
    concurrency,
  }, () => {
    test('music', async () => {
      await using cluster = await RaftCluster.create({ size: MUSIC_NODES })
      const { music } = unpack(archive, cluster.folder)
      for (const { child } of cluster.nodes) child.start()
      assert.deepEqual(await musicContent(cluster), music)
    })

    test('pictures', async () => {
      await using cluster = await PictureCluster.create({ participants: PARTICIPANTS })
      const { pictures } = unpack(archive, cluster.folder)
      for (const child of cluster.all) child.start()
      assert.deepEqual(await pictureContent(cluster), pictures)
    })

    test('library', async (context) => {
      const cluster = await Cluster.plan(context, machine, LIBRARY_NODES.length)
      const { library } = unpack(archive, cluster.folder)
      await cluster.openAll((id) => ({ dataDir: join(cluster.folder, `library${id}`) }))
      for (const node of cluster.nodes) assert.deepEqual(await node.read((items) => items), library)
    })
  })
}
