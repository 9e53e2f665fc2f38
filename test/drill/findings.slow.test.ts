import assert from 'node:assert/strict'
import { mkdir, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { issue, readAuthority } from '../../cli/tls/certificate-authority.ts'
import { eventually } from '../support/child.ts'
import { mountDisk, whyNoDisks } from '../support/disk-mount.ts'
import { needsLinux } from '../support/needs.ts'
import { sampleOf } from '../support/thorough.ts'
import { ALL } from './disasters.ts'
import { Installation } from './installation.ts'
import { Operator } from './operator.ts'
import { missing, write } from './users.ts'

const CLUSTERS = ['2pc', 'raft'] as const

/** The code and the nodes of each fault. */
async function faults(at: Installation): Promise<string[]> {
  return (await at.doctor()).clusters
    .flatMap(({ findings }) => findings)
    .filter(({ severity }) => severity === 'fault')
    .map(({ code, nodes }) => `${code} ${nodes.join()}`)
}

async function reports(at: Installation, ...expected: readonly string[]): Promise<void> {
  let found: string[] = []
  await eventually('doctor reports the faults', async (see) => {
    found = see(await faults(at))
    return found.join() === expected.join()
  }).catch(() => assert.deepEqual(found, expected))
}

async function lose(at: Installation, ...nodes: readonly string[]): Promise<void> {
  await at.order('kill', nodes)
  for (const node of nodes) await rm(join(at.data, node), { recursive: true })
}

test('doctor, repair, backup and restore work with TLS, and doctor prints the command that renews an expiring certificate', async () => {
  await using at = await Installation.create()
  await at.protect()
  await at.start()
  for (const cluster of CLUSTERS) await write(at, cluster, 'one')
  const backup = join(at.folder, 'backup.tar')
  await at.succeed('backup', backup)
  const operator = new Operator(at, backup)
  const heal = async () => {
    await operator.heal()
    for (const cluster of CLUSTERS) assert.deepEqual(await missing(at, cluster, ['one']), [])
  }

  const folder = join(at.data, 'certificates')
  const authority = await readAuthority(folder)
  for (const [node, days] of [
    ['grpc-node2', 3],
    ['raft-node4', -0.5],
  ] as const) {
    const expires = new Date(Date.now() + days * 86_400_000)
    const pem = await issue(authority, { names: [node, '127.0.0.1'], expires })
    await writeFile(join(folder, `${node}.pem`), pem)
  }
  const { text } = await at.run(['doctor'])
  assert.match(text, /certificate of grpc-node2 expires on .*\n +\$ npm run certificates/)
  assert.match(text, /certificate of raft-node4 expired on .*\n +\$ npm run certificates/)
  await heal()

  await lose(at, 'http-node1', 'grpc-node1', 'raft-node1', 'raft-node4')
  await heal()

  await at.stop()
  await at.succeed('reset')
  await heal()
  assert.deepEqual([...operator.restored].sort(), CLUSTERS)
})

const EARLY = [
  ['grpc-node3', 'raft-node4'],
  ['http-node1', 'raft-node1', 'raft-node2'],
  ['grpc-node1', 'grpc-node2', 'grpc-node3'],
]
for (const early of sampleOf(EARLY, 3)) {
  test(`if all disks are lost, doctor advises restoring the backup, even if ${early.join(', ')} have restarted empty`, async () => {
    await using at = await Installation.create()
    await at.start()
    for (const cluster of CLUSTERS) await write(at, cluster, 'one')
    const backup = join(at.folder, 'backup.tar')
    await at.succeed('backup', backup)
    await lose(at, ...ALL)
    await at.succeed('nodes', 'start', ...early)
    for (const node of early.filter((name) => name.startsWith('raft-'))) {
      await eventually(`${node} answers`, (see) =>
        at.fetch(node, '/livez').then(Boolean, (error) => !see(error)),
      )
    }
    await new Operator(at, backup).heal()
    for (const cluster of CLUSTERS)
      assert.deepEqual(await missing(at, cluster, ['one']), [], cluster)
  })
}

test('doctor reports full disks in both clusters until there is space', {
  skip: (await whyNoDisks()) ?? false,
}, async () => {
  await using disk = await mountDisk(64)
  await using at = await Installation.create()
  for (const node of ['grpc-node2', 'raft-node3']) {
    await mkdir(join(disk.path, node))
    await symlink(join(disk.path, node), join(at.data, node))
  }
  await at.start()
  for (const cluster of CLUSTERS) await write(at, cluster, 'one')
  disk.fill()
  // A node frees a temporary file that it was just writing, and then the disk is no longer full.
  const filling = setInterval(() => disk.fill(), 200)
  try {
    await reports(at, 'disk-full grpc-node2', 'disk-full raft-node3')
    assert.match((await at.run(['doctor'])).text, /Free space on the disk of raft-node3\./)
  } finally {
    clearInterval(filling)
  }
  disk.free()
  await reports(at)
})

test('doctor reports an in-doubt transaction with its picture, and starting the coordinator resolves it', async () => {
  await using at = await Installation.create()
  Object.assign(at.settings, { VOTE_TIMEOUT_MS: '60000', LOG_LEVEL: 'info' })
  const yesVotes = () => at.transcript.join('').split(' sends RPC VoteCommit ').length - 1
  await at.start('2pc')
  await write(at, '2pc', 'one')
  await eventually('the votes on the upload are logged', (see) => see(yesVotes()) === 3)
  // The coordinator waits for this vote, while the others have voted yes.
  await at.order('pause', ['grpc-node3'])
  const deleting = at.fetch('http-node1', '/delete-2pc/one', { method: 'DELETE' }).catch(() => null)
  await eventually(
    'all have voted on the upload, and two on the delete',
    (see) => see(yesVotes()) === 3 + 2,
  )
  await at.order('kill', ['http-node1', 'grpc-node3'])
  await deleting
  await reports(
    at,
    'node-down http-node1',
    'node-down grpc-node3',
    'in-doubt grpc-node1',
    'in-doubt grpc-node2',
  )
  assert.match(
    (await at.run(['doctor'])).text,
    /in doubt about 1 transaction, which keeps "?one"? locked/,
  )
  await new Operator(at, '').heal()
  assert.deepEqual(await missing(at, '2pc', ['one']), [])
})

test('at a terminal, repair asks for confirmation, and if data may be lost it proceeds only on the answer "I understand"', {
  skip: needsLinux,
}, async () => {
  await using at = await Installation.create()
  await at.start('raft')
  await write(at, 'raft', 'one')
  await reports(at)
  await at.order('kill', ['raft-node2'])
  await writeFile(join(at.data, 'raft-node2/current'), 'garbage')
  assert.match(await at.answer(['repair', '2'], ''), /Go on\? \[y\/N\].*Nothing was changed/s)
  assert.match(await at.answer(['repair', '2'], 'Y'), /Started raft-node2/)
  await reports(at)

  await lose(at, 'raft-node3', 'raft-node4', 'raft-node5')
  const node = (await faults(at)).join().match(/no-majority (raft-node\d)/)?.[1] ?? ''
  assert.match(await at.answer(['repair', node], 'yes'), /may be lost.*Nothing was changed/s)
  assert.match(await at.answer(['repair', node], 'I understand'), /Started /)
  await new Operator(at, '').heal()
  assert.deepEqual(await missing(at, 'raft', ['one']), [])
})
