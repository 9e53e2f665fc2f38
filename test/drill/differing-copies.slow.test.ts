import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/child.ts'
import { Installation } from './installation.ts'
import { write } from './users.ts'

test('doctor says that backup will refuse copies with different bytes, and its advice makes them equal', async () => {
  await using at = await Installation.create()
  await at.start('2pc')
  await write(at, '2pc', 'a.png')
  const uploadToOne = (name: string) =>
    eventually(`grpc-node2 has stored ${name}`, async (see) => {
      const body = new FormData()
      body.set('file', new Blob(['other bytes']), name)
      const answer = await at.fetch('http-node1', '/upload?node=grpc-node2', {
        method: 'POST',
        body,
      })
      return see(await answer.text()).includes('"success":true')
    })

  await uploadToOne('only.png')
  const harmless = await at.succeed('doctor', '--verify')
  assert.match(harmless, /note: The participants differ in 1 picture/)
  assert.doesNotMatch(harmless, /will refuse/)
  await at.succeed('backup', 'first.gz')

  await uploadToOne('a.png')
  assert.match(
    await at.succeed('doctor', '--verify'),
    /backup will refuse while the copies of "?a\.png"? have .* upload the right picture to all nodes/,
  )
  for (const target of ['second.gz', '-']) {
    const refused = await at.run(['backup', target])
    assert.equal(refused.code, 1)
    assert.match(
      refused.text,
      /No backup was made.*"a\.png".*\n.*upload the right picture again.*If a participant is down, start it first.*\n.*--skip-damaged/,
    )
  }

  await write(at, '2pc', 'a.png')
  await at.succeed('backup', 'second.gz')
  assert.doesNotMatch(await at.succeed('doctor', '--verify'), /will refuse/)
})
