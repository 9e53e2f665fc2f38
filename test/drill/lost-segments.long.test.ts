// Somebody tidies up with `find data -name '*.log' -delete`.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { eventually } from '../support/child.ts'
import { MUSIC_NODES, PICTURE_NODES } from '../support/situations.ts'
import { Installation } from './installation.ts'
import { Operator } from './operator.ts'
import { missing, write } from './users.ts'

interface Status {
  readonly queueLength: number
  readonly lastApplied: number
  readonly snapshot: { readonly lastIncludedIndex: number } | null
}

function filesOf(at: Installation, nodes: readonly string[], pattern: RegExp): string[] {
  return nodes.flatMap((node) =>
    readdirSync(join(at.data, node), { recursive: true, encoding: 'utf8' })
      .filter((name) => pattern.test(name))
      .map((name) => join(at.data, node, name)),
  )
}

/** Returns what was deleted. */
function deleteSegments(at: Installation, nodes: readonly string[]) {
  const segments = filesOf(at, nodes, /\.log$/).map((path) => ({ path, bytes: readFileSync(path) }))
  assert.ok(segments.length >= nodes.length)
  for (const { path } of segments) rmSync(path)
  return segments
}

/** Leaves a stopped cluster with "old" in its checkpoints, and "new" only in its segments. */
async function restorePictures(at: Installation): Promise<void> {
  await at.start('2pc')
  await write(at, '2pc', 'old')
  await at.succeed('backup', '--cluster', '2pc', 'saved')
  await at.stop()
  await at.succeed('reset')
  await at.succeed('restore', 'saved')
  await at.start('2pc')
  await write(at, '2pc', 'new')
  await at.stop()
}

test('restored picture nodes without segments exit with 74, and have lost nothing when the files are back', async () => {
  await using at = await Installation.create()
  await restorePictures(at)
  const segments = deleteSegments(at, PICTURE_NODES)
  await at.start('2pc')
  for (const node of PICTURE_NODES)
    assert.ok(at.transcript.join('').includes(`${node} is dead: exit code 74`), node)
  assert.equal((await at.doctor('--verify', '--cluster', '2pc')).healthy, false)
  await at.stop()
  assert.deepEqual(filesOf(at, PICTURE_NODES, /\.log$/), [])
  for (const { path, bytes } of segments) writeFileSync(path, bytes)
  await at.start('2pc')
  await write(at, '2pc', 'later')
  assert.deepEqual(await missing(at, '2pc', ['old', 'new']), [])
})

for (const nodes of [['grpc-node2'], ['http-node1'], PICTURE_NODES]) {
  test(`doctor leads restored pictures to health without the segments of ${nodes.join(', ')}`, async () => {
    await using at = await Installation.create()
    await restorePictures(at)
    deleteSegments(at, nodes)
    await at.start('2pc')
    await new Operator(at, '').heal()
    await write(at, '2pc', 'later')
    const isAll = nodes.length > 1
    assert.equal(at.transcript.join('').includes('so all are lost. If you have a backup'), isAll)
    assert.deepEqual(await missing(at, '2pc', ['old', 'new']), isAll ? ['old', 'new'] : [])
    if (isAll) assert.equal(filesOf(at, nodes, /^before-refill-1.pictures./).length, 6)
  })
}

for (const nodes of [['raft-node1'], MUSIC_NODES]) {
  test(`doctor leads the music to health with the snapshots, without the segments of ${nodes.join(', ')}`, async () => {
    await using at = await Installation.create()
    at.settings['SNAPSHOT_INTERVAL_MS'] = '1000'
    await at.start('raft')
    await write(at, 'raft', 'old')
    for (const node of MUSIC_NODES) {
      await eventually(`the snapshot of ${node} has the song`, async (see) => {
        const status = see(await (await at.fetch(node, '/status')).json()) as Status
        return status.queueLength === 1 && status.snapshot?.lastIncludedIndex === status.lastApplied
      })
    }
    await at.stop()
    deleteSegments(at, nodes)
    await at.start('raft')
    assert.doesNotMatch(at.transcript.join(''), /is dead/)
    const operator = new Operator(at, '')
    await operator.heal()
    await write(at, 'raft', 'later')
    const isAll = nodes.length > 1
    assert.equal(operator.accepted.has('raft'), isAll)
    assert.deepEqual(await missing(at, 'raft', ['old']), [])
  })
}
