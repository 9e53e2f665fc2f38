// Each test does what a message says, with the commands that it prints.
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { readPortMap } from '../../cli/clusters/port-map.ts'
import { issue, readAuthority } from '../../cli/tls/certificate-authority.ts'
import { eventually } from '../support/child.ts'
import { freePort } from '../support/ports.ts'
import { PICTURE_NODES } from '../support/situations.ts'
import { blamesOnlyDisksOf, displace, faults, follow } from './advice.ts'
import { Installation } from './installation.ts'
import { write } from './users.ts'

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
  await eventually('it is healthy', async (see) => see(await faults(at)).length === 0)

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
