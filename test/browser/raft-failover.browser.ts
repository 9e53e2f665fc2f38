// The queue page while its own node fails.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Browser } from 'playwright-core'
import { LONG_TIMEOUTS, type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { RaftPage, votesOf } from './raft-page.ts'
import { watchSocketWords } from './socket-words.ts'
import { OFFLINE, openBrowser, Tab } from './tab.ts'

const env = { ...LONG_TIMEOUTS, FAULTS: 'true' }

let browser: Browser
let cluster: RaftCluster

before(async () => {
  ;[browser, cluster] = await Promise.all([
    openBrowser(),
    RaftCluster.start({ size: 3, env, pages: true }),
  ])
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

const cut = (node: Node, from: readonly Node[]) =>
  fetch(`${node.url}/nodes/${node.id}/cut?from=${from.map(({ id }) => id)}`, { method: 'POST' })

const FAULTS = {
  killed: {
    says: 'does not answer',
    begin: (node: Node) => node.child.end('SIGKILL'),
    end: (node: Node) => node.child.start(),
  },
  paused: {
    says: 'does not answer',
    begin: (node: Node) => node.child.signal('SIGSTOP'),
    end: (node: Node) => node.child.signal('SIGCONT'),
  },
  'cut off': {
    says: 'has no leader',
    begin: (node: Node) => cut(node, cluster.followers(node)),
    end: (node: Node) => cut(node, []),
  },
}

for (const [fault, { says, begin, end }] of Object.entries(FAULTS)) {
  test(`if the node that serves the page is ${fault}, the page fails over, counts each song vote once, and later switches back`, async (t) => {
    const own = await cluster.leader()
    const others = cluster.followers(own)
    await own.add(fault)
    await using raft = await RaftPage.open(browser, own, { size: 'phone' })
    const { page } = raft
    raft.tab.expect(OFFLINE)
    raft.tab.expect(/status of (503|504)/)
    const socketWords = await watchSocketWords(page)
    const addresses: string[] = []
    page.on('request', (request) => addresses.push(request.url()))
    await raft.show('Queue')
    const up = raft.track(fault).getByRole('button', { name: 'Upvote' })
    await up.waitFor()

    // The first vote is counted, and the node fails before the page has the answer.
    let failedAt = 0
    await page.route(
      '**/VoteTrack',
      async (route) => {
        await route.fetch()
        await begin(own)
        failedAt = Date.now()
        await route.abort('connectionreset')
      },
      { times: 1 },
    )
    // The clicks cast the vote and take it back in turn. A step that is lost or counted twice changes the sum.
    for (let clicks = 0; clicks < 3; clicks += 1) await up.click()
    const line = new RegExp(`^Node ${own.id} ${says}\\. Going on with node [^${own.id}]\\.$`)
    await page.getByTestId('detour').getByText(line).waitFor()
    await raft.settled()
    t.diagnostic(`all votes were answered ${Date.now() - failedAt} ms after the fault`)
    const leader = await cluster.leader(others)
    assert.equal(await votesOf(leader, fault), 1)
    assert.equal(await page.locator('[data-testid=change][data-state=done]').count(), 3)
    await leader.add(`after ${fault}`)
    await raft.track(`after ${fault}`).waitFor()
    await raft.connected('live')
    await raft.assertLooksRight('the queue at another node')
    await raft.show('Cluster')
    const kill = page.getByRole('button', { name: `Kill node ${leader.id}` })
    await raft.noticed()
    assert.equal(await kill.isEnabled(), fault === 'cut off', 'only its own node takes commands')

    await end(own)
    await page.getByTestId('detour').waitFor({ state: 'detached' })
    await cluster.agree()
    assert.equal(await votesOf(await cluster.leader(), fault), 1)
    assert.deepEqual(await socketWords(), [])
    assert.deepEqual(
      addresses.filter((address) => /[?#@]/.test(address.replace('?cluster=1', ''))),
      [],
    )
    await raft.tab.assertSound()
  })
}

test('queue page: when its node dies, the page fails over to another node, even if that one takes 3 s to respond', async (t) => {
  const own = await cluster.leader()
  await own.add('slow')
  await using raft = await RaftPage.open(browser, own)
  await raft.show('Queue')
  await raft.track('slow').waitFor()
  await raft.page.route('**/GetQueue', async (route) => {
    await sleep(3000)
    await route.continue().catch(() => undefined) // the page may have given it up
  })
  t.after(() => own.child.start())
  await own.child.end('SIGKILL')
  const said = raft.page.getByTestId(/^(detour|stranded)$/)
  assert.equal(await said.getAttribute('data-testid'), 'detour')
})

test('a page opened by a host alias (localhost) offers links to the other nodes when the node that served it dies', async (t) => {
  const own = await cluster.leader()
  await using tab = await Tab.open(browser, `http://localhost:${own.httpPort}/#queue`)
  tab.expect(/ERR_\w+ http:\/\/localhost/)
  await tab.page.locator('[data-testid=freshness][data-kind=confirmed]').waitFor()
  t.after(() => own.child.start())
  await own.child.end('SIGKILL')
  await tab.page
    .getByTestId('stranded')
    .getByText(/page of node \d or node \d\.$/)
    .waitFor()
  assert.equal(await tab.page.getByTestId('stranded').getByRole('link').count(), 2)
  await tab.assertSound()
})

test('with API_TOKEN set, a page whose node dies links to a live node, and does not send it the token', async () => {
  const API_TOKEN = 'a-token-for-this-test'
  await using locked = await RaftCluster.create({
    size: 3,
    env: { ...env, API_TOKEN },
    pages: true,
  })
  const [own, living] = [locked.node(1), locked.node(3)]
  for (const { child } of [own, living]) child.start()
  await eventually('it is ready', async (see) => {
    return see(await own.http('/readyz').catch(() => null))?.status === 200
  })
  const httpCredentials = { username: '', password: API_TOKEN, origin: own.url }
  await using context = await browser.newContext({ httpCredentials })
  const page = await context.newPage()
  await page.goto(`${own.url}/#queue`)
  await page.locator('[data-testid=freshness][data-kind=confirmed]').waitFor()
  const asked = page.waitForRequest((request) => request.url().startsWith(living.url))
  await own.child.end('SIGKILL')
  const link = page.getByTestId('stranded').getByRole('link')
  await page.getByText('Node 1 does not answer. Open the page of node 3.').waitFor()
  assert.equal(await link.getAttribute('href'), `${living.url}/#queue`)
  assert.equal(await (await asked).headerValue('authorization'), null)
})
