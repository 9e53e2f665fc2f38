// Both clusters on the disks that odd-disk.c imitates.
import assert from 'node:assert/strict'
import { readdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { segmentName } from '../../common/record-log/segment.ts'
import { compileLibrary, needsSlowDisk as skip } from '../half-failures/slow-disk.ts'
import { eventually } from '../support/child.ts'
import { Installation, type Outcome } from './installation.ts'
import { missing, write } from './users.ts'

const CLUSTERS = ['2pc', 'raft'] as const
/** A load must cause no election on a busy machine. */
const LONG_TIMEOUTS = { ELECTION_TIMEOUT_MIN_MS: '5000', ELECTION_TIMEOUT_MAX_MS: '8000' }

function preload(at: Installation, settings: NodeJS.ProcessEnv): void {
  const LD_PRELOAD = compileLibrary('drill/odd-disk.c')
  Object.assign(at.settings, { LD_PRELOAD, UV_USE_IO_URING: '0' }, LONG_TIMEOUTS, settings)
}

/** Loads more songs than a segment of the log holds. */
function fillSegment(at: Installation): Promise<Outcome> {
  const rows = Array.from(
    { length: 9000 },
    (_, id) => `${id},${'t'.repeat(500)},${'a'.repeat(500)}`,
  )
  const input = Buffer.from(['id,title,artist', ...rows].join('\n'))
  return at.run(['client', '--timeout', '60s', 'load', '-'], { input })
}

async function assertWorks(at: Installation, name: string): Promise<void> {
  for (const cluster of CLUSTERS) {
    await write(at, cluster, name)
    assert.deepEqual(await missing(at, cluster, ['first']), [])
  }
  await at.succeed('client', 'metadata', '--id', name)
  await eventually('both are healthy', async (see) => see(await at.doctor('--verify')).healthy)
  assert.doesNotMatch(at.transcript.join(''), /is dead: exit|is lost|Unknown system error/)
}

test('on a Windows drive under WSL 2, new clusters take writes and can be verified, also after a rollover', {
  skip,
}, async () => {
  await using at = await Installation.create()
  preload(at, { HIDES_RENAMED: '1' })
  await at.start()
  await assertWorks(at, 'first')
  assert.equal((await fillSegment(at)).code, 0)
  const files = await readdir(join(at.data, 'raft-node1'), { recursive: true })
  assert.ok(files.some((name) => name.endsWith(segmentName(2))))
  await assertWorks(at, 'second')
})

test('a used-up quota is a full disk for nodes, doctor and backup, and writes resume when there is room', {
  skip,
}, async () => {
  await using at = await Installation.create()
  const flag = join(at.folder, 'quota')
  preload(at, { QUOTA_FLAG: flag })
  await at.start()
  await assertWorks(at, 'first')
  await writeFile(flag, '')
  assert.match((await at.run(['backup', 'all.tar'])).text, /There is no room for it/)
  const body = new FormData()
  body.set('file', new Blob(['x'.repeat(5000)]), 'large')
  const refusal = await at.fetch('http-node1', '/upload', { method: 'POST', body })
  assert.match(await refusal.text(), /DISK_FULL/)
  for (const command of ['kill', 'start']) await at.succeed('nodes', command, 'grpc-node1')
  await fillSegment(at) // the spare is left
  assert.notEqual((await fillSegment(at)).code, 0)
  const { text } = await at.run(['doctor'])
  assert.match(text, /The disk of raft-node\d is full\./)
  assert.doesNotMatch(text, /replace/)
  await rm(flag)
  await assertWorks(at, 'second')
})
