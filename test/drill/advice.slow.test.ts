// Each test does what a message says, with the commands that it prints.
import assert from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { readPortMap } from '../../cli/clusters/port-map.ts'
import { issue, readAuthority } from '../../cli/tls/certificate-authority.ts'
import { ACCIDENTS } from '../accidents.ts'
import { eventually } from '../child.ts'
import { freePort } from '../ports.ts'
import { MUSIC_NODES, PICTURE_NODES } from '../situations.ts'
import { Installation } from './installation.ts'
import { Operator } from './operator.ts'
import { missing, write } from './users.ts'

const CLUSTERS = ['2pc', 'raft'] as const
const ALL = [...PICTURE_NODES, ...MUSIC_NODES]

async function displace(
  at: Installation,
  nodes: readonly string[],
  accident: keyof typeof ACCIDENTS,
): Promise<void> {
  const from = at.transcript.length
  for (const node of nodes) ACCIDENTS[accident](join(at.data, node))
  await eventually('the nodes have noticed', () =>
    nodes.every((node) => at.transcript.slice(from).join('').includes(`${node} is lost`)),
  )
}

async function faults(at: Installation) {
  return (await at.doctor()).clusters
    .flatMap(({ findings }) => findings)
    .filter(({ severity }) => severity === 'fault')
}

async function blamesOnlyDisksOf(at: Installation, expected: readonly string[]): Promise<void> {
  const found = await faults(at)
  for (const { text } of found) assert.match(text, /deleted/)
  assert.deepEqual(found.map(({ nodes }) => nodes.join()).sort(), [...expected].sort())
}

/** Runs the first line of commands after these words. */
async function follow(at: Installation, text: string, after: string): Promise<void> {
  const [line] = /npm run .*/.exec(text.split(after)[1] ?? '') ?? assert.fail(text)
  for (const command of line.split(' && ')) {
    await at.succeed(...command.replace(/^npm run (?:--silent )?(\S+) --/, '$1').split(' '))
  }
}

for (const accident of ['copied, deleted and linked', 'deleted'] as const) {
  test(`all folders are ${accident}: doctor blames only the disks, and backup saves what is left, which restores`, async () => {
    await using at = await Installation.create()
    await at.start()
    for (const cluster of CLUSTERS) await write(at, cluster, 'one')
    // The leader loses its folder last. On a busy machine it might otherwise hand over in between.
    await at.succeed('client', 'transfer', '--to', '5')
    await displace(at, ALL, accident)
    const hasPictures = accident !== 'deleted'
    await blamesOnlyDisksOf(at, ALL)
    const { code, text } = await at.run(['backup', 'saved'])
    assert.deepEqual(
      [code, existsSync(join(at.folder, 'saved'))],
      [hasPictures ? 0 : 1, hasPictures],
      text,
    )
    if (!hasPictures) await follow(at, text, 'to save only the music')
    await at.stop()

    await using other = await Installation.create()
    const saved = hasPictures ? CLUSTERS : (['raft'] as const)
    await other.succeed('restore', join(at.folder, 'saved'))
    await other.start(...saved)
    for (const cluster of saved) assert.deepEqual(await missing(other, cluster, ['one']), [])
  })
}

test('if the logs of most nodes are replaced by copies, the advice of doctor keeps what was acknowledged', async () => {
  await using at = await Installation.create()
  await at.start()
  for (const cluster of CLUSTERS) await write(at, cluster, 'one')
  await at.succeed('client', 'transfer', '--to', '1')
  const nodes = ['http-node1', 'grpc-node2', 'raft-node1', 'raft-node2', 'raft-node3']
  await displace(at, nodes, 'log replaced by its copy')
  await eventually(
    'the leader has handed over, and nobody gets a majority',
    async () => !/ leader /.test(await at.succeed('client', 'status')),
  )
  await blamesOnlyDisksOf(at, nodes)
  assert.match(
    (await at.run(['backup', '--cluster', 'raft'])).text,
    /Do not stop them.*\n +\$ npm run repair /,
  )
  const operator = new Operator(at, '')
  await operator.heal()
  assert.deepEqual([...operator.accepted], [])
  for (const cluster of CLUSTERS) assert.deepEqual(await missing(at, cluster, ['one']), [])
})

test('a sixth node joins by the advice after a wrong address, and the commands know it without its folder', async () => {
  await using at = await Installation.create()
  await at.start('raft')
  await write(at, 'raft', 'one')
  const [wrong, right] = [
    `127.0.0.1:${await freePort()}`,
    `127.0.0.1:${readPortMap(at.data)(15156)}`,
  ]
  assert((await at.succeed('client', 'member', '--help')).includes(`member add 6 ${right} `))
  const [example] =
    /--endpoints \S+ play/.exec(await at.succeed('client', '--help')) ?? assert.fail()
  assert(example.includes(`:${readPortMap(at.data)(50051)} `), example)

  await at.succeed('client', 'member', 'add', '6', wrong)
  const { code, text } = await at.run(['nodes', 'start', '6'])
  assert(code === 1 && text.includes(wrong), text)
  const [finding, ...others] = await faults(at)
  assert.deepEqual(
    [finding?.code, finding?.text.includes(wrong), others],
    ['wrong-address', true, []],
  )
  assert.match(JSON.stringify(finding?.next), RegExp(`member remove 6.*member add 6 ${right}`))
  await follow(at, text, 'To correct the address')
  const ofVoter = (await at.run(['client', 'member', 'add', '6', wrong])).text
  assert(
    ofVoter.includes(`voter with the address ${right}`) && !ofVoter.includes('remove'),
    ofVoter,
  )

  await displace(at, ['raft-node6'], 'deleted')
  assert.match(await at.succeed('nodes'), /raft-node6 +running/)
  assert.doesNotMatch(await at.succeed('client', 'status'), /not among the endpoints/)
  await blamesOnlyDisksOf(at, ['raft-node6'])
  assert.match(await at.succeed('repair', '6', '--yes'), /Started raft-node6/)
  await eventually('it is healthy', async () => (await faults(at)).length === 0)

  await displace(at, ['raft-node6'], 'deleted')
  await at.succeed('reset', '--cluster', 'raft')
  assert.doesNotMatch(await at.succeed('nodes'), /running/)
})

test('if the certificates of running nodes have expired, doctor blames nothing else', async () => {
  await using at = await Installation.create()
  await at.protect()
  await at.start('2pc')
  await write(at, '2pc', 'one')
  const folder = join(at.data, 'certificates')
  const authority = await readAuthority(folder)
  for (const node of PICTURE_NODES) {
    const expired = await issue(authority, {
      names: [node, '127.0.0.1'],
      expires: new Date(Date.now() - 60_000),
    })
    writeFileSync(join(folder, `${node}.pem`), expired)
  }
  assert.deepEqual(
    (await faults(at)).map(({ code }) => code),
    ['certificate-expires'],
  )
})
