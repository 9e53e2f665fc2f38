// The page of the music with five nodes: votes in two tabs, and cuts.
import assert from 'node:assert/strict'
import { EventEmitter, once } from 'node:events'
import { after, before, beforeEach, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Browser, Page } from 'playwright-core'
import { type Trace, tracePath } from '../../common/sequence/trace.ts'
import { sentenceOf } from '../../common/sequence/words.ts'
import type { RaftTraceEvent } from '../../music-raft/diagram/events.ts'
import { raftSequence } from '../../music-raft/diagram/sequence.ts'
import { LONG_TIMEOUTS, type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { PRESS_MS } from './hand.ts'
import { RaftPage, votesOf } from './raft-page.ts'
import { openBrowser, type TabOptions } from './tab.ts'

const SONGS = ['a', 'b', 'c']
const HAND = { delay: PRESS_MS }
/** How many browsers vote at the same time, each in two tabs. A race between tabs does not hit every one. */
const BROWSERS = 4

let browser: Browser
let cluster: RaftCluster
let leader: Node

before(async () => {
  const env = { ...LONG_TIMEOUTS, FAULTS: 'true' }
  ;[browser, cluster] = await Promise.all([openBrowser(), RaftCluster.start({ size: 5, env })])
})

beforeEach(async () => {
  await heal()
  for (const id of await leader.ids()) await leader.call('queue', 'RemoveTrack', { id })
  for (const id of SONGS) await leader.add(id)
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

async function cut({ url, id }: Node, from: readonly Node[]): Promise<void> {
  const path = `${url}/nodes/${id}/cut?from=${from.map((node) => node.id)}`
  const tell = () => fetch(path, { method: 'POST' }).catch(() => null)
  await eventually('it is told', async () => (await tell())?.ok === true)
}

async function heal(): Promise<void> {
  for (const { child } of cluster.nodes) if (!child.running) child.start()
  for (const node of cluster.nodes) await cut(node, [])
  leader = await cluster.leader()
}

async function killThree(): Promise<void> {
  for (const { child } of cluster.followers(leader).slice(0, 3)) await child.end('SIGKILL')
}

const up = (page: Page, id: string, pressed = false) =>
  page.getByRole('button', { name: `Upvote T ${id}`, exact: true, pressed })

async function anotherTab({ page }: RaftPage): Promise<Page> {
  const other = await page.context().newPage()
  await other.goto(page.url())
  await other.getByTestId('track').first().waitFor()
  return other
}

const openQueue = (options?: TabOptions) => RaftPage.open(browser, `${leader.url}/#queue`, options)
const counts = () => Promise.all(SONGS.map((id) => votesOf(leader, id)))
const isSettled = (page: Page) => page.getByText('each takes effect once').waitFor()

test('votes that are cast during an outage count once with two tabs open, and both tabs can take them back', async (t) => {
  const pairs: (readonly [Page, Page])[] = []
  for (let at = 0; at < BROWSERS; at += 1) {
    const raft = await openQueue()
    t.after(() => raft[Symbol.asyncDispose]())
    pairs.push([raft.page, await anotherTab(raft)])
  }
  await killThree()
  await Promise.all(
    pairs.map(async ([page]) => {
      await page.getByTestId('no-majority').waitFor()
      await sleep(450)
      for (const id of SONGS) await up(page, id).click(HAND)
    }),
  )
  // The other tabs take over what has waited for two seconds.
  await sleep(4500)
  await heal()
  for (const page of pairs.flat()) await isSettled(page)
  assert.deepEqual(await counts(), [BROWSERS, BROWSERS, BROWSERS])
  for (const page of pairs.flat()) for (const id of SONGS) await up(page, id, true).waitFor()
  await sleep(1500)
  for (const pair of pairs) {
    for (const [at, page] of pair.entries()) {
      await up(page, at === 0 ? 'c' : 'b', true).press('Enter')
      await page.getByTestId('change').getByText('Take back').waitFor()
      await isSettled(page)
    }
  }
  assert.deepEqual(await counts(), [BROWSERS, 0, 0])
})

/**
 * A tab reads its own copy of the storage, which learns late of what other tabs write. This makes that last until
 * `catchUp()`.
 */
const LAG = `{
  const copy = new Map(Object.entries(localStorage))
  const { getItem, setItem } = Storage.prototype
  const missed = []
  const hold = (event) => (event.stopImmediatePropagation(), missed.push(event.key))
  addEventListener('storage', hold, true)
  Storage.prototype.getItem = (key) => copy.get(key) ?? null
  Storage.prototype.setItem = (key, text) => (copy.set(key, text), setItem.call(localStorage, key, text))
  window.catchUp = () => {
    Object.assign(Storage.prototype, { getItem, setItem })
    removeEventListener('storage', hold, true)
    for (const key of missed) dispatchEvent(new StorageEvent('storage', { key }))
  }
  undefined
}`

test('votes count once if a second tab sends them before it has learnt that the first has finished them', async () => {
  await using raft = await openQueue()
  const { page } = raft
  await killThree()
  await page.getByTestId('no-majority').waitFor()
  await raft.noticed()
  for (const id of SONGS) await up(page, id).click(HAND)
  const gate = new EventEmitter()
  const opened = once(gate, 'open')
  const late = await page.context().newPage()
  await late.route('**/VoteTrack', (route) => opened.then(() => route.continue()))
  await late.goto(page.url())
  await late.getByText('3 not answered yet').waitFor()
  await late.evaluate(LAG)
  await heal()
  await isSettled(page)
  assert.deepEqual(await counts(), [1, 1, 1])
  gate.emit('open')
  await isSettled(late)
  await late.evaluate('catchUp()')
  assert.deepEqual(await counts(), [1, 1, 1])
  for (const tab of [page, late]) for (const id of SONGS) await up(tab, id, true).waitFor()
})

test('the row of a withdrawn vote says in every tab what has become of it, and fits on a phone', async () => {
  await using raft = await openQueue({ size: 'phone' })
  await killThree()
  await raft.page.getByTestId('no-majority').waitFor()
  await raft.noticed()
  await up(raft.page, 'a').click(HAND)
  const pages = [raft.page, await anotherTab(raft)]
  await raft.page.getByRole('button', { name: 'Withdraw: Upvote T a' }).click(HAND)
  pages.push(await anotherTab(raft))
  const rows = pages.map((page) => page.getByTestId('change'))
  for (const row of rows) await row.getByText('it is still sent, and then undone').waitFor()
  const line = raft.page.getByTestId('latest-change').getByText('and then undone')
  assert.equal(await line.evaluate((words) => words.scrollWidth - words.clientWidth), 0)
  await heal()
  for (const row of rows) {
    await row.getByText('it was sent and undone').waitFor()
    assert.equal(await row.getAttribute('data-state'), 'withdrawn')
  }
  assert.deepEqual(await counts(), [0, 0, 0])
  for (const page of pages) await up(page, 'a').waitFor()
})

test('Join again takes back only the cuts that were made on that node, and says nothing before the answer', async () => {
  const [own = assert.fail(), ...others] = cluster.followers(leader).slice(0, 3)
  await using raft = await RaftPage.open(browser, leader)
  const { page } = raft
  for (const node of [own, ...others]) {
    await cut(node, cluster.followers(node))
    await page.getByRole('button', { name: `Cut off node ${node.id}`, pressed: true }).waitFor()
  }
  await page.getByRole('button', { name: `Cut off node ${own.id}` }).click(HAND)
  const answers = new EventEmitter()
  const answer = once(answers, 'allowed')
  const sent: string[] = []
  await page.route('**/cut?*', async (route) => {
    sent.push(new URL(route.request().url()).pathname)
    await answer
    await route.continue()
  })
  await page.getByRole('button', { name: 'Join again' }).click(HAND)
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  const toast = page.getByTestId('toast')
  assert.equal(await toast.count(), 0)
  answers.emit('allowed')
  await raft.happened('fault', own, /ends the cuts that were made on it/)
  assert.deepEqual(sent, [`/nodes/${own.id}/cut`])
})

test('the words about the cuts that remain go when these end', async () => {
  const [own = assert.fail(), other = assert.fail()] = cluster.followers(leader)
  await using raft = await RaftPage.open(browser, leader)
  const { page } = raft
  await cut(own, [other])
  await cut(other, [own])
  await page.getByRole('button', { name: `Cut off node ${other.id}`, pressed: true }).waitFor()
  await page.getByRole('button', { name: `Cut off node ${own.id}`, pressed: true }).click(HAND)
  const words = `The cuts that were made on node ${other.id} still cut off node ${own.id} from it.`
  const advice = `You cannot end these cuts here. Go to the card of node ${other.id}`
  await page.getByRole('dialog').getByText(`${words} ${advice}`).waitFor()
  // No toast goes by itself.
  await page.evaluate(
    `{ const set = setTimeout; setTimeout = (act, ms) => ms === 6000 ? 0 : set(act, ms) }`,
  )
  await page.getByRole('button', { name: 'Join again' }).click(HAND)
  await page.getByTestId('toast').getByText(words).waitFor()
  await cut(other, [])
  await page.getByTestId('toast').waitFor({ state: 'detached' })
})

test('the list, the diagram and the log all say that a failed pre-vote began no election', async () => {
  const [own = assert.fail()] = cluster.followers(leader)
  await using raft = await RaftPage.open(browser, leader)
  const words = /its pre-vote failed, so it began no election/
  await cut(own, [leader])
  await raft.happened('roleChanged', own, words)
  await own.child.line(words)
  await cut(own, [])
  const { term } = await leader.status()
  const found = await (
    await fetch(`${leader.url}/${tracePath('election', `${Number(term) + 1}`)}`)
  ).json()
  const drawn = raftSequence(found as Trace<RaftTraceEvent>)
  const said = drawn.rows.map((row) => sentenceOf(row, drawn)).join()
  assert.match(said, words)
  assert.doesNotMatch(said, /election was lost/)
})
