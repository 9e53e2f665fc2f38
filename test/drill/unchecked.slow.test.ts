// The commands say what they have not checked, and check what they vouch for.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { chmod, cp, mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { NO_VOTE_TIMEOUT } from '../../picture-2pc/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { mountDisk, whyNoDisks } from '../support/disk-mount.ts'
import { needsShell } from '../support/needs.ts'
import { ALL } from './disasters.ts'
import { changeByte, damageLogs, emptyDisk } from './disks.ts'
import { Installation } from './installation.ts'
import { Operator } from './operator.ts'
import { missing, write } from './users.ts'

// These tests share one installation, in this order.
let at: Installation
const NOBODY = 65534

async function faults(): Promise<string[]> {
  const findings = (await at.doctor()).clusters.flatMap(({ findings }) => findings)
  return findings.flatMap(({ severity, code, nodes }) =>
    severity === 'fault' ? `${code} ${nodes}` : [],
  )
}

/** The option for an empty data folder with the same ports. */
async function elsewhere(folder: string): Promise<string[]> {
  await mkdir(folder)
  await cp(join(at.data, 'ports.json'), join(folder, 'ports.json'))
  return ['--data', folder]
}

before(async () => {
  at = await Installation.create()
  Object.assign(at.settings, NO_VOTE_TIMEOUT)
  await at.start()
  for (const cluster of ['2pc', 'raft'] as const) await write(at, cluster, 'one')
  const body = new FormData()
  body.set('file', new Blob([randomBytes(5_000_000)]), 'large')
  assert((await at.fetch('http-node1', '/upload', { method: 'POST', body })).ok)
  await at.succeed('backup', 'both.tar')
})
after(() => at[Symbol.asyncDispose]())

test('restore --dry-run accepts a piped backup that begins with the banner lines of "npm run", and rejects a truncated backup', async () => {
  const data = await elsewhere(join(at.folder, 'practice'))
  const banner = Buffer.from('\n> votelab@1.0.0 backup\n> node cli/program.mjs backup -\n\n')
  for (const only of [[], ['--cluster', '2pc'], ['--cluster', 'raft']]) {
    const input = gzipSync(Buffer.concat([banner, (await at.run(['backup', '-', ...only])).stdout]))
    const dryRun = ['restore', '-', '--dry-run', ...data]
    assert.match((await at.run(dryRun, { input })).text, /can take the backup, which holds \d/)
    assert.match(
      (await at.run(dryRun, { input: input.subarray(0, -20) })).text,
      /damaged or cut off/,
    )
  }
})

test('restoring a backup onto too small a disk says how much space is needed, and the doctor command reports the same cause', {
  skip: (await whyNoDisks()) ?? false,
}, async () => {
  await using disk = await mountDisk(12)
  const data = [...(await elsewhere(join(disk.path, 'data'))), '--cluster', '2pc']
  for (const more of [['--dry-run'], []]) {
    const { code, text } = await at.run(['restore', 'both.tar', ...data, ...more])
    assert.equal(code, 1)
    assert.match(
      text,
      /Nothing was restored\. The backup needs at least 19\.\d MB in .*, where 12\.\d MB are free/,
    )
  }
  assert.deepEqual(await readdir(join(disk.path, 'data')), ['ports.json'])
  const input = await readFile(join(at.folder, 'both.tar'))
  const why = /needs more than the 12\.\d MB that are free/
  assert.match((await at.run(['restore', '-', ...data], { input })).text, why)
  await rm(join(disk.path, 'data/ports.json'))
  await using other = await Installation.create()
  await cp(join(other.data, 'ports.json'), join(disk.path, 'data/ports.json'))
  assert.match((await at.run(['doctor', ...data])).text, why)
})

test('operator commands never echo control characters from a file or node name to the terminal', {
  skip: needsShell,
}, async () => {
  const name = 'a\x1b[31m\n\r\u009b\u202eb'
  const commands = [
    ['backup', name],
    ['backup', name],
    ['backup', `${name}/x`],
    ['restore', name],
    ['restore', `${name}x`],
    ['repair', name],
  ]
  await mkdir(join(at.data, 'raft-node1', `before-${name}`))
  for (const words of [...commands, ['doctor'], ['doctor', '--json']]) {
    const { text } = await at.run(words)
    assert.doesNotMatch(text.replaceAll('\n', ''), /[\p{Cc}\p{Cf}]/u, words[0])
    assert.doesNotMatch(text, /31m\n/, words[0])
  }
})

test('even without a full checksum scan, doctor reports picture files that are missing, or that were corrupt when last downloaded', async () => {
  const filesOf = async (node: string) => {
    const folder = join(at.data, node, 'pictures')
    return (await readdir(folder)).map((name) => join(folder, name))
  }
  for (const path of await filesOf('grpc-node2')) await rm(path)
  for (const path of await filesOf('grpc-node3')) await changeByte(path)
  await (await at.fetch('http-node1', '/download/one?node=grpc-node3')).arrayBuffer()
  assert.deepEqual(await faults(), ['bad-checksum grpc-node2', 'bad-checksum grpc-node3'])
  await new Operator(at, '').heal()
  assert.deepEqual(await missing(at, '2pc', ['one']), [])
})

test('if TLS certificates are created, replaced or deleted while nodes run, doctor reports that the nodes have not loaded the change', async () => {
  await at.succeed('certificates')
  const { clusters } = await at.doctor()
  assert.deepEqual(
    clusters.flatMap(({ findings }) => findings.map(({ code }) => code)),
    ['certificates-not-read', 'certificates-not-read'],
  )
  await at.stop()
  await at.start()
  await eventually('the clusters are healthy', async (see) => see(await at.doctor()).healthy)

  await rm(join(at.data, 'certificates'), { recursive: true })
  await at.succeed('certificates')
  await at.succeed('nodes', 'stop', ...ALL)
  await at.succeed('nodes', 'start', ...ALL)
  const [finding, ...others] = (await at.doctor('--cluster', '2pc')).clusters[0]?.findings ?? []
  assert.deepEqual(
    [finding?.code, finding?.nodes, others],
    ['certificates-not-read', ['http-node1'], []],
  )
  assert.match(JSON.stringify(finding?.next), /End the command that runs the nodes.*npm start/)
  await at.stop()
  await at.start()
  await eventually('the new token works', async (see) => see(await at.doctor()).healthy)

  await rm(join(at.data, 'certificates'), { recursive: true })
  assert.match(
    `${await faults()}`,
    /^certificates-not-read http-node1.*certificates-not-read raft-node1/,
  )
})

test('files that root repairs or restores are owned by the cluster’s user', {
  skip: process.getuid?.() !== 0 && 'this needs root',
}, async () => {
  await at.stop()
  execFileSync('chown', ['-R', `${NOBODY}:${NOBODY}`, at.data])
  await chmod(at.folder, 0o755)
  const ofRoot = () =>
    execFileSync('find', [...ALL, '-uid', '0'], { cwd: at.data, encoding: 'utf8' })
  await damageLogs(join(at.data, 'grpc-node1'))
  await emptyDisk(join(at.data, 'raft-node2'))
  for (const node of ['grpc-node1', 'raft-node2']) await at.succeed('repair', node, '--yes')
  assert.equal(ofRoot(), '')

  await writeFile(join(at.data, 'grpc-node2/checkpoint.json.tmp'), '')
  assert.equal((await faults())[0], 'wrong-owner grpc-node2')

  for (const node of ALL) await emptyDisk(join(at.data, node))
  await at.succeed('restore', 'both.tar')
  assert.equal(ofRoot(), '')
  assert.equal((await stat(join(at.data, 'raft-node5'))).uid, NOBODY)
})
