import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdir, open } from 'node:fs/promises'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { tryLock } from '../../common/disk/file-lock.ts'
import { oldDisk } from '../../music-raft/operator/test/disks.ts'
import { Installation } from '../../test/drill/installation.ts'
import { freePort } from '../../test/support/ports.ts'

const IS_STOPPED = /is stopped|as it is/
const DECLINED = ['raft-node1']
const REFUSED = ['raft-node1', '--from', 'raft-node2']

let at: Installation
let disk: string
let port: number

before(async () => {
  at = await Installation.create()
  disk = join(at.data, 'raft-node1')
  await mkdir(disk)
  await oldDisk(disk)
  port = await freePort()
})
after(() => at[Symbol.asyncDispose]())

/** In the container of raft-node1, without a terminal. No other node runs. */
async function repair(words: readonly string[], STARTED_BY = 'compose'): Promise<string> {
  const PEERS = '1=127.0.0.1:1,2=127.0.0.1:2,3=127.0.0.1:3'
  const env = { STARTED_BY, NODE_ID: '1', PEERS, PORT: `${port}`, DATA_DIR: disk }
  return (await at.run(['repair', ...words], { env })).text
}

for (const [engine, start] of [
  ['compose', 'docker compose up -d raft-node1'],
  ['swarm', 'operating/swarm.sh start music_raft-node1'],
] as const) {
  for (const [what, words, why] of [
    ['declined', DECLINED, /Nothing was changed/],
    ['refused', REFUSED, /gets its data from the leader/],
  ] as const) {
    test(`${engine}: a ${what} repair says that the node is stopped, and how to start it as it is`, async () => {
      const text = await repair(words, engine)
      assert.match(text, why)
      assert.match(text, /^raft-node1 is stopped\. /m)
      assert.equal(/as it is:\n +\$ (.+)\n$/.exec(text)?.[1], start)
    })
  }
}

test('a dry run, and a repair in another container or without Docker, do not call the node stopped', async () => {
  assert.doesNotMatch(await repair([...REFUSED, '--dry-run']), IS_STOPPED)
  assert.doesNotMatch(await repair(['raft-node2']), IS_STOPPED)
  assert.doesNotMatch(await repair(REFUSED, ''), IS_STOPPED)
})

test('a node that holds the lock of its disk is not called stopped', async () => {
  await using lock = await open(join(disk, 'LOCK'), 'a+')
  assert(tryLock(lock.fd))
  assert.doesNotMatch(await repair(REFUSED), IS_STOPPED)
})

test('a node that listens is not called stopped, because its lock may have been deleted', async () => {
  await using server = createServer((socket) => socket.destroy())
  await once(server.listen(port, '127.0.0.1'), 'listening')
  assert.doesNotMatch(await repair(REFUSED), IS_STOPPED)
})
