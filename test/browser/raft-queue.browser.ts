import assert from 'node:assert/strict'
import { after, before, beforeEach, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { LONG_TIMEOUTS, type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { RaftPage, votesOf } from './raft-page.ts'
import { OFFLINE, openBrowser } from './tab.ts'

let browser: Browser
let cluster: RaftCluster

before(async () => {
  ;[browser, cluster] = await Promise.all([
    openBrowser(),
    RaftCluster.start({ size: 3, env: LONG_TIMEOUTS }),
  ])
})

beforeEach(async () => {
  for (const { child } of cluster.nodes) if (!child.running) child.start()
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

async function cast(): Promise<{ leader: Node; follower: Node }> {
  const leader = await cluster.leader()
  const [follower] = cluster.followers(leader)
  assert.ok(follower !== undefined)
  return { leader, follower }
}

test('tracks can be added, voted for, removed and played through the page, and changes of others appear', async () => {
  const { leader, follower } = await cast()
  await using raft = await RaftPage.open(browser, follower)
  await raft.show('Queue')
  await raft.add({ id: 'a', title: 'First', artist: 'Somebody' })
  await raft.track('a').waitFor()
  await raft.add({ id: 'b', title: 'Second' })
  await raft.track('b').waitFor()
  assert.deepEqual(await leader.ids(), ['a', 'b'])
  await raft.track('b').getByRole('button', { name: 'Upvote Second' }).click()
  await eventually('it moves up', async (see) => see(await raft.queue())[0] === 'b')
  assert.equal(await votesOf(leader, 'b'), 1)
  await raft.noticed()
  await raft.track('b').getByRole('button', { name: 'Downvote Second' }).click()
  await eventually('it moves down', async (see) => see(await raft.queue())[0] === 'a')
  await raft.settled()
  assert.equal(await votesOf(leader, 'b'), -1)
  await leader.add('c')
  await raft.track('c').waitFor()
  await raft.noticed()
  await raft.track('b').getByRole('button', { name: 'Remove Second' }).click()
  const question = raft.page.getByRole('dialog', { name: 'Remove this song?' })
  await question.getByText('Second').waitFor()
  await question.getByRole('button', { name: 'Cancel' }).click()
  await raft.settled()
  assert.deepEqual(await leader.ids(), ['a', 'c', 'b'])
  await raft.remove('b')
  await raft.track('b').waitFor({ state: 'detached' })
  await raft.page.getByRole('button', { name: 'Play next' }).click()
  await raft.track('a').waitFor({ state: 'detached' })
  assert.deepEqual(await leader.ids(), ['c'])
  assert.deepEqual(await leader.ids('GetHistory'), ['a'])
  const history = raft.page.getByRole('region', { name: 'History', exact: true })
  await history.getByTestId('played').getByText('First').waitFor()
  await raft.tab.assertSound()
})

test('queue page: the form explains wrong input and sends nothing, and a track that is already queued is not added again', async () => {
  const { leader, follower } = await cast()
  await using raft = await RaftPage.open(browser, follower)
  await raft.show('Queue')
  const before = await leader.ids()
  const alert = raft.page.getByTestId('add-form').getByRole('alert')
  await raft.add({ id: 'bad', title: 'x'.repeat(513) })
  await alert.getByText(/title.*512/i).waitFor()
  await raft.add({ id: 'bad', title: 'Bad', length: 'soon' })
  await alert.getByText(/length/i).waitFor()
  assert.deepEqual(await leader.ids(), before)
  await raft.add({ id: 'twice', title: 'Twice' })
  await raft.track('twice').waitFor()
  await raft.add({ id: 'twice', title: 'Twice again' })
  await raft.page.locator('[data-testid=change][data-state=noEffect]').waitFor()
  assert.equal((await leader.ids()).filter((id) => id === 'twice').length, 1)
  await raft.tab.assertSound()
})

test('if the leader is killed while users vote on songs, each song vote is counted once', async () => {
  const { leader, follower } = await cast()
  await using raft = await RaftPage.open(browser, follower)
  raft.tab.expect(/status of (503|504)/)
  await raft.show('Queue')
  await raft.add({ id: 'voted', title: 'Voted' })
  const up = raft.track('voted').getByRole('button', { name: 'Upvote Voted' })
  await up.waitFor()
  await raft.noticed()
  // The clicks cast the vote and take it back in turn. A step that is lost or counted twice changes the sum.
  for (let clicks = 0; clicks < 3; clicks += 1) await up.click()
  await leader.child.end('SIGKILL')
  for (let clicks = 3; clicks < 9; clicks += 1) await up.click()
  await raft.settled()
  await raft.track('voted').getByTestId('votes').getByText('1', { exact: true }).waitFor()
  assert.equal(await votesOf(follower, 'voted'), 1)
  leader.child.start()
  await cluster.leader()
  await raft.tab.assertSound()
})

test('if the node that serves the page is killed and restarted during song votes, the page retries and each vote counts once', async () => {
  const { leader, follower } = await cast()
  await using raft = await RaftPage.open(browser, follower)
  raft.tab.expect(OFFLINE)
  raft.tab.expect(/status of (503|504)/)
  await raft.show('Queue')
  await raft.add({ id: 'kept', title: 'Kept' })
  const up = raft.track('kept').getByRole('button', { name: 'Upvote Kept' })
  await up.waitFor()
  await raft.noticed()
  for (let clicks = 0; clicks < 4; clicks += 1) await up.click()
  await follower.child.end('SIGKILL')
  await up.click()
  await raft.connected('lost')
  follower.child.start()
  await raft.connected('live')
  await raft.settled()
  assert.equal(await votesOf(leader, 'kept'), 1)
  await raft.track('kept').getByTestId('votes').getByText('1', { exact: true }).waitFor()
  await raft.tab.assertSound()
})
