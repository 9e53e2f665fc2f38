// Both pages in seven windows: when they are empty, in use, and during an outage. SHOTS=DIR keeps a screenshot of each.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import type { Browser, Locator, Page } from 'playwright-core'
import { NO_ELECTIONS, RaftCluster } from '../../music-raft/test/cluster.ts'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { layOutAllRows, layoutFaults, visiblePart } from './layout.ts'
import { PicturesPage } from './pictures-page.ts'
import { plain } from './png.ts'
import { RaftPage } from './raft-page.ts'
import { openBrowser } from './tab.ts'

const WINDOWS = [
  [390, 844],
  [683, 650],
  [820, 1100],
  [1024, 700],
  [1280, 560],
  [1366, 650],
  [1920, 1000],
] as const
const SHOTS = process.env['SHOTS']
const LONG = 'A name that is much too long for any row, tile or card of the page'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})

after(async () => {
  await browser?.close()
})

/** A part of the view that the user must see without scrolling, if the view has one in a window of this size. */
type InSight = (view: string, width: number, height: number) => Locator | null

/** The faults of every view in every window. A view with a legend is also judged with the legend open. */
async function sweep(page: Page, state: string, inSight: InSight = () => null): Promise<string[]> {
  const found: string[] = []
  await layOutAllRows(page)
  for (const tab of (await page.getByRole('tab').all()).toReversed()) {
    await tab.click()
    const view = await tab.innerText()
    found.push(
      ...(await faultsInWindows(page, `${state}-${view}`, (...size) => inSight(view, ...size))),
    )
    const legend = page.getByRole('button', { name: 'Legend' })
    if ((await legend.count()) === 0) continue
    await legend.press('Enter')
    await page.evaluate('scrollTo(0, 0)')
    found.push(...(await faultsInWindows(page, `${state}-${view}-legend`)))
    await legend.press('Enter')
  }
  return found
}

async function faultsInWindows(
  page: Page,
  name: string,
  inSight: (width: number, height: number) => Locator | null = () => null,
): Promise<string[]> {
  const found: string[] = []
  for (const [width, height] of WINDOWS) {
    await page.setViewportSize({ width, height })
    // The drawings take their new width in the frame after the resize.
    await page.evaluate(
      'new Promise((go) => requestAnimationFrame(() => requestAnimationFrame(go)))',
    )
    const where = `${name}-${width}x${height}`
    if (SHOTS !== undefined) await page.screenshot({ path: join(SHOTS, `${where}.png`) })
    const part = inSight(width, height)
    if (part !== null && (await visiblePart(part)) < 0.99) found.push(`${where}: hidden: ${part}`)
    found.push(...(await layoutFaults(page)).map((fault) => `${where}: ${fault}`))
  }
  return found
}

test('the page of the pictures cuts no text without an ellipsis, and covers no control', async () => {
  const env = { FAULTS: 'true', VOTE_TIMEOUT_MS: '60000' }
  await using cluster = await PictureCluster.start({ env })
  await using pictures = await PicturesPage.open(browser, cluster.url)
  const { page } = pictures
  const samples = page.getByRole('button', { name: 'Upload five samples' })
  await samples.waitFor()
  const found = await sweep(page, 'empty', (view) => (view === 'Experiments' ? null : samples))

  const victim = cluster.participant('grpc-node3')
  await victim.end('SIGKILL')
  victim.start()
  await cluster.ready()
  await pictures.node('grpc-node3').getByText('Nothing in doubt, restarted once').waitFor()
  await cluster.upload('a text.png', 'no picture')
  for (let at = 0; at < 8; at += 1) await cluster.upload(`p${at}.png`, plain(at * 30))
  await pictures.upload(`${LONG}.png`)
  await pictures.ended('upload', `${LONG}.png`, 'committed')
  await page.route('**/like/*', (route) => route.abort())
  await page.getByRole('button', { name: /^Like A name/ }).click()
  await page.getByRole('button', { name: 'Ask again' }).waitFor()
  found.push(...(await sweep(page, 'in use')))

  victim.signal('SIGSTOP')
  await pictures.delete('p0.png')
  for (const name of ['grpc-node1', 'grpc-node2'])
    await pictures.node(name).getByTestId('lock').waitFor()
  await cluster.coordinator.end('SIGKILL')
  await page.getByTestId('stale').waitFor()
  const doubt = pictures
    .transaction('[data-operation=delete]')
    .getByText(/in doubt.*grpc-node[12]/i)
  // In a narrow window, the transactions are below the pictures. The lowest window has no room for a whole card.
  const inSight: InSight = (view, width, height) =>
    view === 'Protocol' && width > 1000 && height > 600 ? doubt : null
  found.push(...(await sweep(page, 'outage', inSight)))
  assert.deepEqual(found, [])
})

test('the page of the music cuts no text without an ellipsis, and covers no control', async () => {
  await using cluster = await RaftCluster.start({ env: { ...NO_ELECTIONS, FAULTS: 'true' } })
  const leader = await cluster.leader()
  await using raft = await RaftPage.open(browser, leader)
  const { page } = raft
  await page.getByRole('button', { name: 'Logs', exact: true }).click()
  const found = await sweep(page, 'empty')

  for (const id of [LONG, 'a', 'b', 'c']) await leader.add(id)
  await leader.call('queue', 'PlayNext')
  await raft.show('Queue')
  await raft.add({ title: LONG, artist: LONG })
  await raft.settled()
  found.push(...(await sweep(page, 'in use')))

  for (const { child } of cluster.followers(leader).slice(0, 3)) await child.end('SIGKILL')
  await raft.show('Queue')
  await raft.add({ title: `${LONG}, again` })
  await page.getByRole('button', { name: /^Stop asking/ }).waitFor()
  found.push(...(await sweep(page, 'outage')))
  assert.deepEqual(found, [])
})
