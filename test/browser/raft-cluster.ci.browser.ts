import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { after, before, beforeEach, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { LONG_TIMEOUTS, type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { RaftPage } from './raft-page.ts'
import { OFFLINE, openBrowser } from './tab.ts'

let browser: Browser
let cluster: RaftCluster

before(async () => {
  ;[browser, cluster] = await Promise.all([
    openBrowser(),
    RaftCluster.start({ env: LONG_TIMEOUTS }),
  ])
})

beforeEach(async () => {
  for (const { child } of cluster.nodes) if (!child.running) child.start()
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

/** Finds the leader, the node whose page is open, and another node. */
async function cast(): Promise<{ leader: Node; shown: Node; other: Node }> {
  const leader = await cluster.leader()
  const [shown, other] = cluster.followers(leader)
  assert.ok(shown !== undefined && other !== undefined)
  return { leader, shown, other }
}

test('after the leader is killed, the page shows the new leader and term, and shows the old leader as a follower once restarted', async () => {
  const { leader, shown } = await cast()
  await using raft = await RaftPage.open(browser, shown)
  const banner = raft.page.getByRole('region', { name: 'Leader' })
  const term = async (node: Node) => (await node.status()).term
  await banner.getByText(`Node ${leader.id} leads`).waitFor()
  await banner.getByText(`Term ${await term(leader)},`).waitFor()
  await raft.node(leader, '[data-role=leader][data-knowledge=live]').waitFor()
  await leader.child.end('SIGKILL')
  await raft.node(leader, '[data-knowledge=stale]').waitFor()
  const next = await cluster.leader()
  await banner.getByText(`Node ${next.id} leads`).waitFor()
  await banner.getByText(`Term ${await term(next)},`).waitFor()
  await raft.node(next, '[data-role=leader][data-knowledge=live]').waitFor()
  await raft.happened('becameLeader', next, new RegExp(`term ${await term(next)}$`))
  // The star of the election opens its diagram.
  await raft.page.getByRole('button', { name: '10 min' }).click()
  const star = `Node ${next.id} won the election of term ${await term(next)}.`
  await raft.page.getByRole('button', { name: star }).press('Enter')
  const diagram = raft.page.getByRole('dialog', { name: 'An election' })
  await diagram.getByText(`Election for term ${await term(next)}: Node ${next.id} wins`).waitFor()
  await diagram.getByText(`Node ${leader.id} does not answer`).waitFor()
  await raft.page.keyboard.press('Escape')
  leader.child.start()
  await raft.node(leader, '[data-role=follower][data-knowledge=live]').waitFor()
  assert.equal(await raft.heard(), 5)
  await raft.tab.assertSound()
})

test('the page marks a killed node as unreachable, and reconnects after the node that serves the page restarts', async () => {
  const { shown, other } = await cast()
  await using raft = await RaftPage.open(browser, shown)
  raft.tab.expect(OFFLINE)
  await eventually('all are heard', async (see) => see(await raft.heard()) === 5)
  await other.child.end('SIGKILL')
  await raft
    .node(other, '[data-knowledge=stale]')
    .getByText(/^Not heard/)
    .waitFor()
  assert.equal(await raft.heard(), 4)
  await shown.child.end('SIGKILL')
  await raft.connected('lost')
  await eventually('nobody is claimed to be heard', async (see) => see(await raft.heard()) === 0)
  other.child.start()
  shown.child.start()
  await raft.connected('live')
  await eventually('all are heard', async (see) => see(await raft.heard()) === 5)
  await raft.tab.assertSound()
})

/** Lets the page believe that somebody looks at it, or that nobody does. */
const look = (isHidden: boolean) => `
  Object.defineProperty(document, 'hidden', { value: ${isHidden}, configurable: true })
  document.dispatchEvent(new Event('visibilitychange'))`

test('a hidden tab closes its event stream, and resumes when it is visible again', async () => {
  const { shown } = await cast()
  await using raft = await RaftPage.open(browser, shown)
  await raft.page.evaluate(look(true))
  await raft.connected('connecting')
  await raft.page.waitForTimeout(3000)
  await raft.connected('connecting')
  await raft.page.evaluate(look(false))
  await raft.connected('live')
  await eventually('all are heard', async (see) => see(await raft.heard()) === 5)
})

test('at 1280×720, the election timeline shows all five nodes without scrolling', async () => {
  const { shown } = await cast()
  await using raft = await RaftPage.open(browser, shown)
  await raft.page.setViewportSize({ width: 1280, height: 720 })
  await eventually('all are heard', async (see) => see(await raft.heard()) === 5)
  const last = raft.page.getByTestId('timeline').getByText('Node 5', { exact: true }).first()
  const box = await last.boundingBox()
  assert.ok(box !== null && box.y + box.height < 720, JSON.stringify(box))
})

test('Skip to the content moves the focus there and keeps the view, and an address still chooses one', async () => {
  const { shown } = await cast()
  await using raft = await RaftPage.open(browser, shown)
  const { page } = raft
  const chosen = page.getByRole('tab', { selected: true })
  // The page has drawn what its own listener has changed before the next frame ends.
  await page.evaluate(`addEventListener('hashchange', () =>
    requestAnimationFrame(() => setTimeout(() => (window.drawn = location.hash))))`)
  for (const view of ['Queue', 'Members', 'Cluster']) {
    await page.evaluate(`location.hash = '#${view.toLowerCase()}'`)
    await raft.tab.until('the view is drawn', `window.drawn === '#${view.toLowerCase()}'`)
    assert.equal(await chosen.innerText(), view)
    await page.getByRole('link', { name: 'Skip to the content' }).press('Enter')
    assert.equal(await page.evaluate('location.hash'), `#${view.toLowerCase()}`)
    assert.equal(await chosen.innerText(), view)
    assert.equal(await page.evaluate('document.activeElement.id'), 'main')
  }
  await raft.tab.assertSound()
})

test('if the node that serves the page hangs, the page reports missing updates, not a lost majority', async (t) => {
  const { shown } = await cast()
  await using raft = await RaftPage.open(browser, shown)
  await eventually('all are heard', async (see) => see(await raft.heard()) === 5)
  t.after(() => shown.child.signal('SIGCONT'))
  shown.child.signal('SIGSTOP')
  const banner = raft.page.getByTestId('leader')
  const said = new Set<string>()
  await eventually('nobody is claimed to be heard', async (see) => {
    said.add(see(await banner.innerText()))
    return see(await raft.heard()) === 0
  })
  await raft.page.getByText(/^This page has had no news for \d s$/).waitFor()
  said.add(await banner.innerText())
  assert.doesNotMatch([...said].join(), /Nothing can be written/)
  assert.equal(await raft.page.getByRole('button', { name: 'Start' }).count(), 0)
  shown.child.signal('SIGCONT')
  await eventually('all are heard', async (see) => see(await raft.heard()) === 5)
})

test('a song added on the Cluster tab is listed, also after a reload, and its diagram can be copied and saved', async () => {
  const { shown } = await cast()
  await using raft = await RaftPage.open(browser, shown)
  const { page } = raft
  await page.getByLabel('Title of a new song').fill('<b>Seen</b>')
  await page.getByRole('button', { name: 'Add a song' }).click()
  const line = page.getByRole('button', { name: /is applied: ADD “<b>Seen<\/b>”/ })
  await line.waitFor()
  await page.reload()
  await line.click()
  const diagram = page.getByRole('dialog', { name: 'A write' })
  await diagram.getByText(/^Write of log\[\d+\]: AddTrack “<b>Seen<\/b>”$/).waitFor()
  assert.match(
    (await diagram.getByTestId('steps').textContent()) ?? '',
    /forwarded.*commits.*Answer/,
  )
  await raft.tab.assertAccessible('the diagram')
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
  await diagram.getByRole('button', { name: 'Copy as Mermaid' }).click()
  await diagram.getByText('Copied.').waitFor()
  assert.match(String(await page.evaluate('navigator.clipboard.readText()')), /^sequenceDiagram\n/)
  const download = page.waitForEvent('download')
  await diagram.getByRole('button', { name: 'Save as SVG' }).click()
  assert.match(await readFile(await (await download).path(), 'utf8'), /<svg .*&#60;b&#62;Seen/s)
  await raft.tab.assertSound()
})
