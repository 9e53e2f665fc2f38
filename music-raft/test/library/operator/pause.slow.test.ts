import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TIMEOUT_MS } from '../../../library/calls/call-queue.ts'
import { Site } from './site.ts'

for (const size of [1, 3]) {
  test(`library: reads and writes on a just-restarted node do not time out while it is busy with a snapshot (cluster of ${size})`, async () => {
    const site = new Site(1)
    await site.found(size)
    const member = site.anyMember()
    await site.stop(member, 'close')
    const open = member.open.bind(member)
    member.open = (node, replica, platform) => {
      const pause = (): (() => void) => node.member.loop?.pause() ?? assert.fail()
      node.observe({ started: () => void platform.clock.after(3 * TIMEOUT_MS, pause()) })
      return open(node, replica, platform)
    }
    site.start(member)
    await site.until('it is open', () => member.isOpen)
    const { library } = member
    const calls = [
      library.write('transfer', 7),
      library.read(() => 8),
      library.read(() => 9, { stale: true }),
    ]
    assert.deepEqual(await site.call(Promise.all(calls)), [7, 8, 9])
  })
}

test('library: without a majority, a write times out promptly even if its node pauses for 100 ms every second', async () => {
  const site = new Site(1)
  await site.found(3)
  for (const member of site.members) await site.stop(member)
  const member = site.anyMember()
  site.start(member)
  await site.pass(5000)
  const clock = member.incarnation ?? assert.fail()
  clock.every(1000, () => clock.after(100, member.server?.loop?.pause() ?? assert.fail()))
  const began = clock.now()
  assert.equal((await site.call(site.write(member, 'transfer')))?.code, 'NO_EFFECT')
  assert(clock.now() - began < TIMEOUT_MS + 3000)
})
