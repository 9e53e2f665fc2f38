import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, chownSync, lstatSync, readdirSync } from 'node:fs'
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { oldDisk } from '../music-raft/operator/test/disks.ts'
import { RaftCluster } from '../music-raft/test/cluster.ts'
import { PictureCluster } from '../picture-2pc/test/cluster.ts'
import { Child, eventually } from './support/child.ts'
import { mountDisk, whyNoDisks } from './support/disk-mount.ts'

/** A user that owns nothing; only root can start processes as another one. */
const NOBODY = 65534
const isRoot = process.getuid?.() === 0
const user = isRoot && canRead(NOBODY) ? NOBODY : process.getuid?.()
const noOther = isRoot && user === NOBODY ? false : 'only root can start a process as somebody else'
const noDisks = (await whyNoDisks()) ?? false

/** Whether this user can run the compiled code. It may be in the home folder of another user. */
function canRead(uid: number): boolean {
  const args = ['-e', `require('node:fs').readFileSync(${JSON.stringify(import.meta.filename)})`]
  return spawnSync(process.execPath, args, { uid, gid: uid }).status === 0
}

const folder = await mkdtemp(join(tmpdir(), 'foreign-'))
after(() => rm(folder, { recursive: true }))
await chmod(folder, 0o755)

/** One process of each kind. They end before they need each other. */
function* processes(directory: string): Generator<Child> {
  const common = { HOST: '127.0.0.1', DATA_DIR: directory }
  const peer = 'grpc-node1=127.0.0.1:1'
  yield new Child('raft-node1', 'music-raft/server/main.js', {
    ...common,
    NODE_ID: '1',
    PEERS: '1=127.0.0.1:1',
  })
  yield new Child('grpc-node1', 'picture-2pc/participant/main.js', {
    ...common,
    NODE_NAME: 'grpc-node1',
    COORDINATORS: 'http-node1=127.0.0.1:1',
    PEERS: peer,
  })
  yield new Child('http-node1', 'picture-2pc/coordinator/main.js', {
    ...common,
    NODE_NAME: 'http-node1',
    PARTICIPANTS: peer,
  })
}

async function refused(directory: string, why: RegExp, as = user): Promise<void> {
  for (const child of processes(directory)) {
    child.start({}, as)
    assert.equal((await child.exit).code, 2, child.lines.join('\n'))
    const [line = '', ...others] = child.lines
    assert.deepEqual(others, [], child.name)
    assert.match(line, why)
    assert(line.includes('DATA_DIR') && line.includes(directory), line)
  }
}

describe('an unusable data directory is a configuration error', () => {
  test('a data directory owned by another user is rejected', async () => {
    const directory = await mkdtemp(join(folder, 'theirs-'))
    chmodSync(directory, user === NOBODY ? 0o755 : 0o555)
    await refused(directory, new RegExp(`must belong, .* to the user of this process; .* ${user}`))
  })

  test('a data directory that contains another user’s file is rejected', async () => {
    const directory = await mkdtemp(join(folder, 'mixed-'))
    if (user === NOBODY) chownSync(directory, NOBODY, NOBODY)
    // These are the first files that the processes read.
    for (const name of ['current', 'identity.json']) {
      await writeFile(join(directory, name), '{}', { mode: user === NOBODY ? 0o600 : 0o000 })
    }
    await refused(directory, /must belong, with all that is in it, .*(current|identity\.json)/)
  })

  test('a data directory on a read-only file system is rejected', { skip: noDisks }, async () => {
    await using disk = await mountDisk(1)
    execFileSync('mount', ['-o', 'remount,ro', disk.path])
    await refused(disk.path, /read-only; mount it so that it can be written/, 0)
  })
})

test('after root runs the recovery tool, the data files still belong to the node’s OS user, and the node starts with its songs', {
  skip: noOther,
}, async () => {
  await using cluster = await RaftCluster.create({ size: 1 })
  const { child, dataDir } = cluster.node(1)
  chmodSync(cluster.folder, 0o755)
  execFileSync('mkdir', [dataDir])
  await oldDisk(dataDir, { snapshotAt: 4 })
  execFileSync('chown', ['-R', `${NOBODY}:${NOBODY}`, dataDir])
  const recovery = new Child('recovery', 'music-raft/server/recover.js', {
    DATA_DIR: dataDir,
    NODE_ID: '1',
    PEERS: child.environment['PEERS'] ?? '',
  })
  recovery.start({}, 0, ['--i-understand'])
  assert.equal((await recovery.exit).code, 0, recovery.lines.join('\n'))
  const names = readdirSync(dataDir, { recursive: true }).map(String)
  assert(names.includes('data-2'))
  for (const name of names) assert.equal(lstatSync(join(dataDir, name)).uid, NOBODY, name)
  child.start({}, NOBODY)
  await cluster.leader()
  assert.equal((await cluster.node(1).ids()).length, 4)
})

/** Forbids a process to open more files than it has open, or allows it again. */
function limitFiles(child: Child, limit: 'none' | 'many'): void {
  const soft = limit === 'none' ? 3 : 1024
  execFileSync('prlimit', ['--pid', String(child.pid), `--nofile=${soft}:`])
}

const noLimits =
  spawnSync('prlimit', ['--version']).status === 0 ? false : 'there is no prlimit here'

describe('running out of file descriptors is not a disk failure', { skip: noLimits }, () => {
  test('a Raft node that runs out of file descriptors postpones its snapshot, and keeps running', async () => {
    await using cluster = await RaftCluster.start({ size: 1, env: { SNAPSHOT_ENTRIES: '20' } })
    const node = cluster.node(1)
    const { pid } = node.child
    await node.add('first')
    limitFiles(node.child, 'none')
    for (let index = 0; index < 60; index += 1) await node.add(`track ${index}`)
    assert(node.child.running)
    limitFiles(node.child, 'many')
    await eventually('a snapshot', async (see) => see(await node.status()).snapshotIndex > 0)
    assert.equal(node.child.pid, pid)
  })

  test('a participant that runs out of file descriptors rejects an upload, and accepts it later', async () => {
    await using cluster = await PictureCluster.start({ participants: 1 })
    const [participant] = cluster.participants
    assert(participant !== undefined)
    const { pid } = participant
    assert.equal((await cluster.upload('a.png', 'bytes')).status, 200)
    // Downloads have their own connection, which the participant could not accept later.
    assert.equal((await cluster.get('/download/a.png')).status, 200)
    limitFiles(participant, 'none')
    assert.notEqual((await cluster.upload('b.png', 'bytes')).status, 200)
    const { body } = await cluster.upload('b.png', 'bytes', participant.name)
    assert.equal(body['code'], 'OVERLOADED')
    assert.equal((await cluster.get('/download/a.png')).body['code'], 'OVERLOADED')
    limitFiles(participant, 'many')
    assert.equal((await cluster.upload('b.png', 'bytes')).status, 200)
    assert.equal((await cluster.get('/download/a.png')).status, 200)
    assert.equal(participant.pid, pid)
  })
})
