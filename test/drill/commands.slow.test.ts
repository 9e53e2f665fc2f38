import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import { eventually } from '../support/child.ts'
import { Installation } from './installation.ts'
import { missing, write } from './users.ts'

// These tests build on each other.
let at: Installation
const file = (name: string) => join(at.folder, name)
const healthy = () =>
  eventually('doctor reports health', async (see) => see(await at.doctor()).healthy)

async function refused(words: readonly string[], message: RegExp, code = 1): Promise<void> {
  const outcome = await at.run(words)
  assert.equal(outcome.code, code, outcome.text)
  assert.match(outcome.text, message)
}

before(async () => {
  at = await Installation.create()
  await refused(
    ['doctor'],
    /FAULT No node runs.*\n +Replace FILE .*\n +\$ npm run restore -- --data \S+ FILE/,
  )
  const [{ findings = [] } = {}] = (await at.doctor()).clusters
  assert.match(
    JSON.stringify(findings[0]?.alternatives),
    /"when":"To begin an empty.*"next":\[\{"command"/,
  )
  assert.deepEqual(await readdir(at.data), ['ports.json'])
  await at.start()
  for (const cluster of ['2pc', 'raft'] as const) await write(at, cluster, 'one')
  await healthy()
})
after(() => at[Symbol.asyncDispose]())

test('the backup command saves one or both clusters, prints what it saved, and refuses to overwrite an existing file', async () => {
  assert.match(await at.succeed('backup', 'both.tar'), /is verified\. It holds 1 picture.*; 1 /)
  await refused(['backup', 'both.tar'], /exists/)
  const { code, stdout } = await at.run(['backup', '-', '--cluster', 'raft'])
  assert.equal(code, 0)
  await writeFile(file('music'), gunzipSync(stdout))
})

test('with the coordinator down, doctor prints the command that starts it, and backup fails without leaving a partial file', async () => {
  await at.order('kill', ['http-node1'])
  await refused(
    ['doctor'],
    /FAULT .*http-node1.*\n +\$ npm run nodes -- --data \S+ start http-node1\n/,
  )
  await refused(['backup', 'partial.tar'], /No backup was made.*--cluster raft/s)
  assert.deepEqual((await readdir(at.folder)).sort(), ['both.tar', 'data', 'music'])
  await at.order('start', ['http-node1'])
})

test('repair changes nothing without --yes; with it, it repairs and starts the damaged node', async () => {
  await at.order('kill', ['raft-node2'])
  for (const damaged of ['data-11\n', 'garbage']) {
    await writeFile(join(at.data, 'raft-node2/current'), damaged)
    const { text } = await at.run(['doctor', '--cluster', 'raft'])
    assert.match(text, /npm run repair -- .* raft-node2/)
    assert.doesNotMatch(text, /before a repair/, 'data-1 holds the data of the node')
  }
  const before = await readdir(join(at.data, 'raft-node2'))
  await refused(['repair', '2'], /Nothing was changed.*raft-node2 --yes/s)
  await at.run(['repair', '2', '--yes'], { env: { npm_config_dry_run: 'true' } })
  assert.deepEqual(await readdir(join(at.data, 'raft-node2')), before)
  await refused(['repair', 'raft-node9'], /there is no node/, 2)
  // npx sets this variable for an option of its own.
  const env = { npm_config_yes: 'true', npm_command: 'exec' }
  assert.equal(
    (await at.run(['doctor', '--cluster', 'raft'], { env })).text.includes('npm has taken'),
    false,
  )
  assert.match(await at.succeed('repair', '2', '--yes'), /Started raft-node2/)
  await healthy()
  const { clusters } = await at.doctor('--cluster', 'raft')
  assert.match(
    JSON.stringify(clusters),
    /"old-content".*raft-node2.before-repair-1 \([\d.]+ [kM]B\)/,
  )
})

test('restore refuses to run if nodes are running, their disks hold data, or the file is not a complete backup', async () => {
  await refused(['restore', 'both.tar'], /Nothing was restored/)
  await at.stop()
  await refused(['restore', 'both.tar'], /Nothing was restored.*npm run reset -- /s)
  await at.succeed('reset')
  await refused(['restore', 'music', '--cluster', '2pc'], /of the music, not of the pictures/)
  await refused(['restore', 'data/ports.json'], /is no backup/)
  await writeFile(file('cut'), (await readFile(file('both.tar'))).subarray(0, 1100))
  await refused(['restore', 'cut'], /damaged or cut off/)
  assert.deepEqual(await readdir(at.data), ['ports.json'])
})

test('nodes refuse to start after a restore from backup is interrupted, and repeating the restore recovers all data', async () => {
  const both = await readFile(file('both.tar'))
  const { child, done } = at.spawn(['restore', '-'])
  child.stdin.write(both.subarray(0, both.lastIndexOf('music.gz') + 512))
  await eventually('the pictures are restored', (see) =>
    see(at.transcript.join('')).includes('pictures: restored'),
  )
  await refused(['restore', 'both.tar'], /Another restore/)
  child.kill('SIGKILL')
  await done
  await at.start()
  assert.equal(
    at.transcript.join('').match(/not finished\. To repeat it: npm run restore/g)?.length,
    9,
  )
  await refused(['doctor'], /FAULT The restore of a backup is not finished/)
  await at.stop()
  await at.succeed('restore', 'both.tar')
  await at.start()
  await healthy()
  for (const cluster of ['2pc', 'raft'] as const)
    assert.deepEqual(await missing(at, cluster, ['one']), [])
})

test('repairing a Raft cluster that lost most of its disks may lose writes, so --yes is not enough and --i-understand is demanded', async () => {
  const lost = ['raft-node3', 'raft-node4', 'raft-node5']
  await at.order('kill', lost)
  for (const node of lost) await rm(join(at.data, node), { recursive: true })
  const { clusters } = await at.doctor('--cluster', 'raft')
  const node = /repair -- --data \S+ (raft-node\d)/.exec(JSON.stringify(clusters))?.[1] ?? ''
  await refused(['repair', node, '--yes'], /What may be lost.*Nothing was changed.*--i-understand/s)
  await at.stop()
})

test('in a container, the restore command reads a backup from standard input, and prints the Docker command that starts the node', async () => {
  const env = {
    STARTED_BY: 'compose',
    DATA_DIR: file('volume'),
    NODE_ID: '1',
    PEERS: `1=${new URL(at.url('raft-node2', '')).host}`,
    PORT: new URL(at.url('raft-node3', '')).port,
    HTTP_PORT: new URL(at.url('raft-node4', '')).port,
  }
  const { code, text } = await at.run(['restore'], { input: await readFile(file('music')), env })
  assert.equal(code, 0, text)
  assert.match(text, /\$ docker compose up -d raft-node1/)
  assert.ok(existsSync(file('volume/current')))
  assert.equal((await at.run(['reset'], { env })).code, 2)
})
