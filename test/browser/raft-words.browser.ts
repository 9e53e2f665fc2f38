// The page of the music says only what has happened, during an outage and after a change of the members.
import assert from 'node:assert/strict'
import { after, afterEach, before, test } from 'node:test'
import type { Browser, Locator } from 'playwright-core'
import { LONG_TIMEOUTS, type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { freePort } from '../support/ports.ts'
import { assertWhollyVisible } from './layout.ts'
import { RaftPage, votesOf } from './raft-page.ts'
import { openBrowser, type TabOptions } from './tab.ts'

let browser: Browser
let cluster: RaftCluster
let leader: Node

before(async () => {
  const started = RaftCluster.start({ size: 3, env: LONG_TIMEOUTS })
  ;[browser, cluster] = await Promise.all([openBrowser(), started])
  leader = await cluster.leader()
  for (const id of ['a', 'b', 'c']) await leader.add(id)
})

afterEach(heal)

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

async function heal(): Promise<void> {
  for (const { child } of cluster.nodes) {
    if (child.running) child.signal('SIGCONT')
    else child.start()
  }
  leader = await cluster.leader()
}

async function openQueue(options: TabOptions = {}): Promise<RaftPage> {
  const raft = await RaftPage.open(browser, `${leader.url}/#queue`, options)
  raft.page.on('dialog', (dialog) => void dialog.accept())
  await raft.track('c').waitFor()
  await raft.noticed()
  return raft
}

/** Ends when the leader has stepped down, so that no later write gets into its log. */
async function loseMajority(raft: RaftPage): Promise<void> {
  for (const { child } of cluster.followers(leader)) await child.end('SIGKILL')
  await raft.page.getByTestId('no-majority').waitFor()
  await eventually('no node leads', async (see) => see(await leader.status()).leaderId === 0)
}

const upvote = (raft: RaftPage, id: string): Promise<void> =>
  raft.track(id).getByRole('button', { name: 'Upvote' }).press('Enter')
const change = (raft: RaftPage, state: string): Locator =>
  raft.page.locator(`[data-testid=change][data-state=${state}]`)

test('the votes of two people that have waited in an outage are listed as two votes', async () => {
  await using one = await openQueue()
  await using two = await openQueue()
  await loseMajority(one)
  for (const raft of [one, two]) await upvote(raft, 'a')
  // A vote that has waited for two seconds is sent as a REPEAT, because another tab may have sent it.
  for (const { page } of [one, two])
    await page.waitForRequest((request) => 'x-first-tried-ms' in request.headers())
  await heal()
  await eventually('both count', async (see) => see(await votesOf(leader, 'a')) === 2)
  await one.show('Cluster')
  const entries = one.page.getByRole('button', { name: /is applied: VOTE “a”/ })
  await entries.nth(1).waitFor()
  const { writes } = (await (await fetch(`${leader.url}/writes`)).json()) as {
    readonly writes: readonly { readonly command: string; readonly operation?: string }[]
  }
  assert.deepEqual([writes[0]?.command, writes[0]?.operation], ['REPEAT', 'VOTE'])
  await entries.first().click()
  const diagram = one.page.getByTestId('diagram')
  await diagram
    .getByText(/appends log.*: VOTE/)
    .first()
    .waitFor()
  assert.doesNotMatch((await diagram.textContent()) ?? '', /REPEAT|retried|duplicate/)
})

test('a vote that is in the log twice is listed once as applied, and once as a duplicate', async () => {
  await leader.add('twice')
  await using raft = await openQueue()
  const { page } = raft
  await page.route('**/VoteTrack', (route) => route.fetch().then(() => route.abort()), { times: 1 })
  await upvote(raft, 'twice')
  await change(raft, 'done').waitFor()
  assert.equal(await votesOf(leader, 'twice'), 1)
  await raft.show('Cluster')
  const entries = page.getByRole('button', { name: /VOTE “twice”/ })
  await entries.nth(1).waitFor()
  // `innerText` is empty until the browser has first drawn a row of a long list (`content-visibility`).
  const texts = await entries.allTextContents()
  assert.match(texts[0] ?? '', /^Entry \d+ is a duplicate without effect: VOTE/)
  assert.match(texts.at(-1) ?? '', /^Entry \d+ is applied: VOTE/)
  const { writes } = (await (await fetch(`${leader.url}/writes`)).json()) as {
    readonly writes: readonly { readonly fromSession?: string }[]
  }
  assert.deepEqual([writes[0]?.fromSession, writes[1]?.fromSession], ['DUPLICATE', undefined])
  await entries.first().click()
  await page
    .getByTestId('diagram')
    .getByText(/applies log.*: a duplicate/)
    .first()
    .waitFor()
})

test('a phone shows a song that waits behind a vote, and why it waits', async () => {
  await using raft = await openQueue({ size: 'phone' })
  await loseMajority(raft)
  await upvote(raft, 'b')
  const strip = raft.page.getByTestId('latest-change')
  await strip.getByText('the cluster has no leader').waitFor()
  await raft.add({ title: 'Behind a vote' })
  await strip.getByText('Behind a vote').waitFor()
  await strip.getByText('the cluster has no leader').waitFor()
  await assertWhollyVisible(strip)
})

test('a vote that is in a log stays "Unknown yet" after a reload', async () => {
  await using raft = await openQueue()
  const { page } = raft
  await page.route('**/VoteTrack', (route) => route.fetch().then(() => route.abort()))
  await upvote(raft, 'c')
  await change(raft, 'unknown').waitFor()
  await loseMajority(raft)
  await page.unrouteAll({ behavior: 'ignoreErrors' })
  await page.reload()
  await page.getByTestId('change').getByText('the cluster has no leader').waitFor()
  assert.equal(await change(raft, 'unknown').getByText('Unknown yet').count(), 1)
  await heal()
  await change(raft, 'done').waitFor()
  assert.equal(await votesOf(leader, 'c'), 1)
})

test('the page of a node has no button Resume, so its advice does not name one', async () => {
  await using raft = await openQueue()
  for (const { child } of cluster.followers(leader)) child.signal('SIGSTOP')
  const advice = await raft.page.getByTestId('no-majority').innerText()
  assert.match(advice, /\. Start node \d or \d\.$/)
})

test('a refusal goes when somebody else removes its node', async () => {
  await leader.call('admin', 'AddLearner', { id: 4, address: `127.0.0.1:${await freePort()}` })
  await using raft = await RaftPage.open(browser, `${leader.url}/#members`)
  const { page } = raft
  await page.getByRole('button', { name: 'Let it vote' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Let it vote' }).click()
  const refusal = page.getByTestId('toast').getByText('Refused: Let it vote')
  await refusal.waitFor()
  await leader.call('admin', 'RemoveServer', { id: 4 })
  await refusal.waitFor({ state: 'detached' })
})

test('a refusal is shown although its node was removed before the answer came', async () => {
  await leader.call('admin', 'AddLearner', { id: 4, address: `127.0.0.1:${await freePort()}` })
  await using raft = await RaftPage.open(browser, `${leader.url}/#members`)
  const { page } = raft
  const row = page.getByTestId('member-4')
  await row.getByRole('button', { name: 'Let it vote' }).click()
  await leader.call('admin', 'RemoveServer', { id: 4 })
  await row.getByText('Learner').waitFor({ state: 'detached' })
  await page.getByRole('dialog').getByRole('button', { name: 'Let it vote' }).click()
  await page.getByTestId('toast').getByText('Refused: Let it vote').waitFor()
})

test('the form suggests the id of the last node again, after that node was removed', async () => {
  await using own = await RaftCluster.start({ size: 3, env: LONG_TIMEOUTS })
  const [first, newcomer] = [await own.leader(), await own.newcomer(4)]
  await first.call('admin', 'AddLearner', { id: 4, address: newcomer.peerAddress })
  newcomer.child.start()
  await using raft = await RaftPage.open(browser, first)
  await raft.node(newcomer, '[data-knowledge=live]').waitFor()
  await raft.show('Members')
  const id = raft.page.getByLabel('Id that no member has')
  assert.equal(await id.getAttribute('placeholder'), '5')
  await first.call('admin', 'RemoveServer', { id: 4 })
  await raft.page.getByRole('button', { name: 'Let it vote' }).waitFor({ state: 'detached' })
  assert.equal(await id.getAttribute('placeholder'), '4')
})
