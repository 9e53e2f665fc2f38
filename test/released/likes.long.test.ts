// What must hold while nodes of the last release and of this build work together.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PictureCluster, SHIPPED } from '../../picture-2pc/test/cluster.ts'
import { settled, TIMEOUTS } from '../../picture-2pc/test/crash-cluster.ts'
import { likesOn } from '../../picture-2pc/test/likes.ts'
import { eventually } from '../child.ts'
import { build, older } from './builds.ts'

/** The last release in which an upload of the same bytes set the likes to 0. */
const RELEASE = '444d87cb'
const skip = build(RELEASE)

test('in every mix of builds, forwards and back, an upload of the same bytes loses no like and all copies agree', {
  skip,
}, async () => {
  await using cluster = await PictureCluster.create({ env: TIMEOUTS })
  const pairs = cluster.all.map((child) => {
    const main = child === cluster.coordinator ? SHIPPED.coordinatorMain : SHIPPED.participantMain
    return { now: child, old: older(RELEASE, main, child) }
  })
  const commit = (change: () => Promise<{ status: number }>) =>
    eventually('a commit', async (see) => see(await change()).status === 200)
  try {
    for (const { old } of pairs) old.start()
    await cluster.ready()
    await commit(() => cluster.upload('a', 'a'))
    let likes = 0
    // Forwards with the coordinator last, back until one new node is left, and forwards again.
    for (const index of [0, 1, 2, 3, 0, 1, 3, 0, 1, 3]) {
      const { now, old } = pairs[index] ?? assert.fail()
      const [from, to] = now.running ? [now, old] : [old, now]
      await from.end()
      to.start()
      await cluster.ready()
      await commit(() => cluster.like('a'))
      likes += 1
      const { status, body } = await cluster.upload('a', 'a')
      if (pairs.every((pair) => pair.now.running)) assert.equal(status, 200)
      else assert.match(JSON.stringify(body), /UPGRADE_UNFINISHED/)
      await settled(cluster)
      assert.deepEqual(
        await likesOn(cluster, 'a'),
        [likes, likes, likes],
        `after swapping ${index}`,
      )
      // Without likes, and with other bytes, there is nothing to refuse.
      for (const bytes of [`${likes}`, `${likes}`]) await commit(() => cluster.upload('b', bytes))
      await commit(() => cluster.like('b'))
    }
  } finally {
    for (const { old } of pairs) if (old.running) await old.end('SIGKILL')
  }
})
