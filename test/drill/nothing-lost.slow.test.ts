// Backups, repairs and starts that could lose pictures or bring old songs back without a word.
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { gunzipSync } from 'node:zlib'
import { writeIdentity } from '../../common/disk/identity.ts'
import { readOwner } from '../../picture-2pc/shell/storage/disk.ts'
import { eventually } from '../support/child.ts'
import { Installation } from './installation.ts'
import { missing, write } from './users.ts'

const FIVE = [1, 2, 3, 4, 5].map((id) => `raft-node${id}`)

async function uploadTo(at: Installation, node: string, name: string, bytes: string) {
  const body = new FormData()
  body.set('file', new Blob([bytes]), name)
  const answer = await at.fetch('http-node1', `/upload?node=${node}`, { method: 'POST', body })
  assert.equal(answer.status, 200, await answer.text())
}

test('backup refuses two pictures of one name, and repair --from names what it gives up', async () => {
  await using at = await Installation.create()
  await at.start('2pc')
  await write(at, '2pc', 'common')
  await at.succeed('repair', 'grpc-node2', '--from', 'grpc-node1', '--yes')
  for (const node of ['grpc-node1', 'grpc-node2']) await uploadTo(at, node, 'twin', 'the same')
  assert.match(await at.succeed('backup', 'twins.gz'), /2 pictures/)

  await uploadTo(at, 'grpc-node2', 'twin', 'not same')
  await uploadTo(at, 'grpc-node2', 'single', 'single')
  const refused = await at.run(['backup', 'all.gz'])
  assert.match(refused.text, /No backup was made.*"twin".*different pictures/)
  assert.deepEqual([refused.code, existsSync(join(at.folder, 'all.gz'))], [1, false])
  await assert.rejects(async () => (await at.fetch('http-node1', '/backup')).arrayBuffer())
  assert.match(await at.succeed('backup', 'rest.gz', '--skip-damaged'), /Not in the backup: "twin"/)

  const repair = ['repair', 'grpc-node2', '--from', 'grpc-node1']
  const { code, text } = await at.run([...repair, '--yes'])
  assert.match(text, /! grpc-node2 gives up 2 pictures .*(twin.*single|single.*twin)/)
  assert.equal(code, 1)
  assert.equal(await (await at.fetch('http-node1', '/download/single')).text(), 'single')
  await at.succeed(...repair, '--i-understand')
})

test('backup --skip-damaged saves the copy that most nodes have, whichever node differs', async () => {
  await using at = await Installation.create()
  await at.start('2pc')
  await write(at, '2pc', 'common')
  const nodes = ['grpc-node1', 'grpc-node2', 'grpc-node3']
  for (const odd of nodes) {
    for (const node of nodes) await uploadTo(at, node, `by-${odd}`, node === odd ? 'odd' : 'usual')
  }
  const refused = await at.run(['backup', 'all.gz'])
  assert.match(refused.text, /No backup was made.*"by-grpc-node1".*--skip-damaged/s)
  assert.match(
    await at.succeed('backup', 'all.gz', '--skip-damaged'),
    /4 pictures.*minority's copy of "by-grpc-node1", "by-grpc-node2", "by-grpc-node3"/s,
  )
  await at.stop()
  await at.succeed('reset')
  await at.succeed('restore', 'all.gz')
  await at.start('2pc')
  for (const odd of nodes) {
    assert.equal(await (await at.fetch('http-node1', `/download/by-${odd}`)).text(), 'usual')
  }
})

test('joined backups are refused, and so is a restored disk that has lost its checkpoint', async () => {
  await using at = await Installation.create()
  await at.start()
  const saved = async (cluster: string) =>
    (await at.run(['backup', '-', '--cluster', cluster])).stdout
  await eventually('the clusters serve', async () => (await at.doctor()).healthy)
  const empty = await saved('2pc')
  const names = ['a', 'ü'.repeat(127)]
  for (const name of names) await write(at, '2pc', name)
  await write(at, 'raft', 'song')
  const [pictures, music, both] = [
    await saved('2pc'),
    await saved('raft'),
    (await at.run(['backup', '-'])).stdout,
  ]
  const check = async (...files: Buffer[]) =>
    (await at.run(['restore', '-', '--check'], { input: Buffer.concat(files) })).code
  const plain = gunzipSync(pictures)
  for (const file of [empty, pictures, plain, music, both]) assert.equal(await check(file), 0)
  const pairs = [
    [pictures, pictures],
    [plain, plain],
    [empty, pictures],
    [pictures, empty],
    [music, music],
    [both, both],
    [pictures, music],
    [music, pictures],
  ]
  for (const [index, files] of pairs.entries())
    assert.equal(await check(...files), 1, `pair ${index}`)

  await at.stop()
  await at.succeed('reset')
  assert.equal((await at.run(['restore', '-'], { input: pictures })).code, 0)
  await at.start('2pc')
  await write(at, '2pc', 'later')
  await at.stop()
  // The identity of this disk does not say that it has a checkpoint.
  const { hasCheckpoint: _, ...silent } =
    (await readOwner(join(at.data, 'grpc-node2'))) ?? assert.fail()
  await writeIdentity(join(at.data, 'grpc-node2'), silent)
  const damaged = ['grpc-node1', 'grpc-node2', 'http-node1']
  for (const node of damaged) rmSync(join(at.data, node, 'checkpoint.json'))
  await at.start('2pc')
  const { text } = await at.run(['doctor', '--cluster', '2pc'])
  for (const node of damaged) {
    assert.match(
      readFileSync(join(at.data, 'logs', `${node}.log`), 'utf8'),
      /its checkpoint is gone/,
    )
    assert.match(text, new RegExp(`${node}.*its checkpoint is gone`))
  }
  for (const node of damaged.slice(0, 2))
    assert.equal(readdirSync(join(at.data, node, 'pictures')).length, 3)
  for (const node of damaged) await at.succeed('repair', node, '--i-understand')
  await write(at, '2pc', 'last')
  assert.deepEqual(await missing(at, '2pc', [...names, 'later']), [])
})

for (const leader of ['1', '6']) {
  test(`node 6 refills one lost disk, but brings no song into a new cluster, after node ${leader} has led`, async () => {
    await using at = await Installation.create()
    // So that node 6 still leads when the emptied nodes are back.
    if (leader === '6')
      Object.assign(at.settings, {
        ELECTION_TIMEOUT_MIN_MS: '7000',
        ELECTION_TIMEOUT_MAX_MS: '8000',
      })
    const empty = async (nodes: readonly string[]) => {
      await at.order('kill', nodes)
      for (const node of nodes) rmSync(join(at.data, node), { recursive: true })
      await at.order('start', nodes)
    }
    await at.start('raft')
    await write(at, 'raft', 'old')
    await at.succeed('nodes', 'start', '6')
    await at.succeed('client', 'transfer', '--to', '6')
    await empty(['raft-node1'])
    await eventually(
      'all are healthy',
      async (see) => see(await at.doctor('--cluster', 'raft')).healthy,
    )
    assert.deepEqual(await missing(at, 'raft', ['old']), [])
    await at.succeed('client', 'transfer', '--to', leader)

    if (leader === '1') {
      // Node 6 campaigns before the others, as after down --volumes.
      await at.order('kill', FIVE)
      await sleep(3500)
    }
    await empty(FIVE)
    await write(at, 'raft', 'new')
    assert.deepEqual(await missing(at, 'raft', ['old', 'new']), ['old'])
    assert.match((await at.run(['doctor', '--cluster', 'raft'])).text, /raft-node6/)
    const stale = { 'content-type': 'application/json', 'x-consistency': 'stale' }
    const own = await at.fetch('raft-node6', '/api/queue/GetQueue', {
      method: 'POST',
      headers: stale,
      body: '{}',
    })
    assert.match(await own.text(), /"old"/)
  })
}
