import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { afterEach, beforeEach, describe, test } from 'node:test'
import { promisify } from 'node:util'
import { openDataDirectory } from '../../common/disk/data-directory.ts'
import { CorruptLog, DataDirectoryInUse } from '../../common/disk/storage-errors.ts'
import { ConfigError } from '../../common/process/config-error.ts'
import { createLogger } from '../../common/process/logger.ts'
import { needsShell } from '../../test/support/needs.ts'
import { freePorts } from '../../test/support/ports.ts'
import { readRaftConfig } from '../server/config.ts'
import { openRaftNode } from '../server/node.ts'
import { Replica } from '../server/replica.ts'
import { encodeEntry } from '../shell/entry-codec.ts'
import { dataFolder } from '../shell/storage/data-folder.ts'
import { openDisk } from '../shell/storage/disk.ts'
import { RecoveryRefused, recoverQuorum } from './command.ts'
import { readSurvivor } from './survivor.ts'
import {
  configOf,
  exampleLog,
  OLD_CLUSTER,
  oldDisk,
  PEERS,
  request,
  SEGMENT_BYTES,
} from './test/disks.ts'

const LOOK = { understood: false, despiteLostDisk: false }
const DO = { understood: true, despiteLostDisk: false }

let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'recovery-'))
})
afterEach(() => rm(directory, { recursive: true }))

/** Resolves with what was printed. */
async function run(order: typeof LOOK, config = configOf(directory)): Promise<string> {
  let printed = ''
  const out = (text: string) => {
    printed += text
  }
  await recoverQuorum(config, order, { out, segmentBytes: SEGMENT_BYTES })
  return printed
}

/** All files and their bytes, without the content of the lock. */
async function contents(of = directory): Promise<Map<string, string>> {
  const found = new Map<string, string>()
  for (const entry of await readdir(of, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    if (entry.name === 'LOCK') continue
    found.set(relative(of, path), entry.isFile() ? await readFile(path, 'latin1') : 'a folder')
  }
  return found
}

async function survivor() {
  const found = await readSurvivor(await dataFolder(directory), configOf(directory))
  assert(found !== null)
  return found
}

describe('forced recovery without confirmation (dry run)', () => {
  test('forced recovery: a closed output pipe causes no error', { skip: needsShell }, async () => {
    await oldDisk(directory, { snapshotAt: 4 })
    const tool = join(import.meta.dirname, '../server/recover.js')
    const env = { PATH: process.env['PATH'], NODE_ID: '1', PEERS, DATA_DIR: directory }
    const line = `"${process.execPath}" "${tool}" | true`
    const { stderr } = await promisify(execFile)('bash', ['--norc', '-c', line], { env })
    assert.equal(stderr, '')
  })

  test('recover.js refuses to copy the queues of two nodes', async () => {
    const tool = join(import.meta.dirname, '../server/recover.js')
    const words = [tool, '--copy-of=one.invalid:50051', '--copy-of=two.invalid:50051']
    await assert.rejects(promisify(execFile)(process.execPath, words), { code: 2, stderr: /Usage/ })
  })

  test('forced recovery: a dry run shows what the disk holds, and changes no byte', async () => {
    const { machine } = await oldDisk(directory, { snapshotAt: 4 })
    const before = await contents()
    assert(before.size > 4)
    const printed = await run(LOOK)
    assert.deepEqual(await contents(), before)
    assert.match(printed, /cluster +00000000-0000-4000-8000-00000000001d\n/)
    assert.match(printed, /term +4\n/)
    assert.match(printed, /last entry +index 13 of term 3\n/)
    assert.match(printed, /snapshot +up to index 4\n/)
    assert.match(printed, /voters +1=node1:50050 .* 5=node5:50050\n +learners +6=node6:50050\n/)
    assert.match(printed, /queue +4 tracks\n +history +2 tracks\n +sessions +1\n/)
    assert(printed.includes(machine.stateHash()))
    assert.match(printed, /Nothing was changed\..*Here: term 3, index 13\./s)
  })

  test('forced recovery: a dry run does not even truncate a torn log tail', async () => {
    const { machine } = await oldDisk(directory)
    const folder = await dataFolder(directory)
    const segment = (await readdir(folder)).find((name) => name.endsWith('.log')) ?? ''
    const path = join(folder, segment)
    const bytes = await readFile(path)
    bytes[bytes.findLastIndex((byte) => byte !== 0) + 40] = 1
    await writeFile(path, bytes)
    const before = await contents()
    assert((await run(LOOK)).includes(machine.stateHash()))
    assert.deepEqual(await contents(), before)
  })
})

describe('forced recovery of one node’s disk into a new single-member cluster', () => {
  for (const snapshotAt of [0, 4, 13]) {
    test(`forced recovery preserves the queue and play history, and keeps the original files (old disk’s snapshot index: ${snapshotAt})`, async () => {
      const old = await oldDisk(directory, { snapshotAt })
      const before = await contents(await dataFolder(directory))
      const printed = await run(DO)
      assert.match(printed, /Node 1 is the only member of the new cluster/)

      const now = await survivor()
      assert.equal(now.machine.stateHash(), old.machine.stateHash())
      assert.deepEqual([now.machine.size, now.machine.historySize], [4, 2])
      assert.deepEqual([now.last, now.snapshotIndex], [{ index: 13, term: 3 }, 13])
      assert.equal(now.term, 5)
      assert.notEqual(now.clusterId, OLD_CLUSTER)
      assert(printed.includes(now.clusterId))
      const voters = [{ id: 1, address: 'node1:50050' }]
      assert.deepEqual(now.configuration, { voters, learners: [] })

      const kept = await contents(join(directory, 'data-1'))
      assert.deepEqual(kept, before, 'the old data are kept as they were')
      const names = (await readdir(directory)).sort()
      assert.deepEqual(names, ['LOCK', 'current', 'data-1', 'data-2'])
    })
  }

  test('forced recovery: a request retried after the recovery still takes effect once', async () => {
    await oldDisk(directory)
    await run(DO)
    const replica = new Replica()
    const { storage } = await openDisk(1, replica, { directory: await dataFolder(directory) })
    const again = { index: 14, term: 6, command: 'VOTE' }
    const data = request(9, { kind: 'VOTE', id: 'f', up: true })
    const entry = { ...again, data, encoded: encodeEntry({ ...again, data }) }
    assert.equal(replica.apply(entry)?.replayed, true)
    assert.equal(replica.machine.track('f')?.votes, 1)
    await storage.close()
  })

  test('forced recovery: running it a second time changes nothing, and says that no recovery is needed', async () => {
    await oldDisk(directory)
    await run(DO)
    const before = await contents()
    assert.match(await run(DO), /needs no recovery: start it/)
    assert.deepEqual(await contents(), before)
  })

  test('forced recovery: other files in the data directory are left alone', async () => {
    await oldDisk(directory)
    await writeFile(join(directory, 'notes.txt'), 'mine')
    await run(DO)
    assert.equal(await readFile(join(directory, 'notes.txt'), 'utf8'), 'mine')
  })
})

test('a node can start from its disk after an operator has forcibly converted that disk into a single-member cluster', async () => {
  await oldDisk(directory)
  await run(DO)
  const [peer, PORT, HTTP_PORT] = (await freePorts(3)).map(String)
  const environment = { NODE_ID: '1', HOST: '127.0.0.1', DATA_DIR: directory }
  const PEERS = `1=127.0.0.1:${peer}`
  const config = readRaftConfig({ ...environment, PEERS, PORT, HTTP_PORT })
  let lines = ''
  const destination = { write: (line: string) => (lines += line) }
  const { log } = createLogger({ node: '1', level: 'info', format: 'pretty', destination })
  const node = await openRaftNode(config, log, (error) => {
    throw error
  })
  await node.close()
  assert.match(lines, /Node 1 begins in term 5 with a log up to 13/)
})

describe('forced recovery from an unsuitable disk', () => {
  /** Checks that the recovery is refused. `always`: also when its option is given. */
  async function refused(why: RegExp | (new (...args: never[]) => Error), always = true) {
    const before = await contents()
    await assert.rejects(run(DO), why)
    if (always) await assert.rejects(run(LOOK), why)
    else await run(LOOK)
    assert.deepEqual(await contents(), before)
  }

  test('forced recovery rejects a disk that was never bootstrapped', async () => {
    await refused(RecoveryRefused)
    await refused(/belongs to no cluster yet/)
  })

  test('forced recovery rejects a disk with an empty log', async () => {
    await oldDisk(directory, { entries: [] })
    await refused(/The log in .* is empty/, false)
  })

  test('forced recovery refuses to rebuild the cluster from a node still catching up after a disk wipe, unless --despite-lost-disk is given', async () => {
    const { machine } = await oldDisk(directory, { recovering: 77 })
    await refused(/had lost its disk and had not caught up.*--despite-lost-disk/, false)
    assert.match(await run(LOOK), /Warning: It had lost its disk before/)
    await run({ understood: true, despiteLostDisk: true })
    const now = await survivor()
    assert.equal(now.machine.stateHash(), machine.stateHash())
    assert.equal(now.recovering, false)
  })

  test('forced recovery rejects the disk of another node', async () => {
    await oldDisk(directory)
    const before = await contents()
    await assert.rejects(run(DO, configOf(directory, 2)), /NODE_ID is "2": allowed is 1/)
    assert.deepEqual(await contents(), before)
  })

  test('forced recovery rejects a damaged disk', async () => {
    await oldDisk(directory, { snapshotAt: 4 })
    await rm(join(await dataFolder(directory), 'snapshot'))
    await refused(CorruptLog)
  })

  test('forced recovery rejects a disk that is in use', async () => {
    await oldDisk(directory)
    await using _node = await openDataDirectory(directory, 'Node 1')
    await refused(DataDirectoryInUse)
  })

  test('forced recovery rejects a missing directory, and does not create it', async () => {
    const nowhere = join(directory, 'nowhere')
    await assert.rejects(run(LOOK, configOf(nowhere)), ConfigError)
    await assert.rejects(run(DO, configOf(nowhere)), /DATA_DIR is ".*nowhere": allowed is/)
    assert.deepEqual(await readdir(directory), [])
  })

  test('forced recovery rejects a disk if the "current" file, which names the active data folder, is missing or invalid', async () => {
    await oldDisk(directory)
    await rm(join(directory, 'current'))
    await refused(CorruptLog)
    await writeFile(join(directory, 'current'), '../data-1')
    await refused(CorruptLog)
  })
})

test('forced recovery warns if the node was not a voter', async () => {
  await oldDisk(directory, { voters: [2, 3, 4, 5], entries: exampleLog().slice(0, 5) })
  assert.match(await run(LOOK), /Warning: It was no voter of its cluster/)
})
