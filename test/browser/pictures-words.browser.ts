// The page of the pictures says only what has happened, and a button acts on its own row.
import assert from 'node:assert/strict'
import { after, afterEach, before, test } from 'node:test'
import type { Browser, Locator, Page } from 'playwright-core'
import { PAUSE_MS } from '../../common/faults/supervised.ts'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { PARTICIPANTS, PicturesPage } from './pictures-page.ts'
import { plain } from './png.ts'
import { openBrowser } from './tab.ts'

let browser: Browser
let cluster: PictureCluster

before(async () => {
  const env = { FAULTS: 'true', VOTE_TIMEOUT_MS: '5000' }
  ;[browser, cluster] = await Promise.all([openBrowser(), PictureCluster.start({ env })])
})

afterEach(async () => {
  for (const child of cluster.all) if (!child.running) child.start()
  await cluster.ready()
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

const open = (fragment = ''): Promise<PicturesPage> =>
  PicturesPage.open(browser, cluster.url, {}, fragment)
const request = (within: Page | Locator, state: string): Locator =>
  within.locator(`[data-testid=request][data-state=${state}]`)
const cancel = (within: Page | Locator): Locator =>
  within.getByRole('button', { name: 'Cancel', exact: true })
const choose = (page: Page, ...names: readonly string[]): Promise<void> =>
  page
    .getByTestId('file-input')
    .setInputFiles(names.map((name) => ({ name, mimeType: 'image/png', buffer: plain(1) })))

test('"Chosen nodes only" warns while all nodes have the latest upload, also if a search hides that picture', async () => {
  await cluster.upload('everywhere.png', plain(1))
  await using pictures = await open()
  const { page } = pictures
  await page.getByRole('searchbox').fill('no such name')
  await page.getByText('No name contains').waitFor()
  await page.getByRole('tab', { name: 'Experiments' }).click()
  const warning = page.getByText('So a delete can commit')
  await choose(page, 'everywhere.png')
  await warning.getByText('everywhere.png').waitFor()
  await page.getByText('If a node lacks the picture, that node votes no').waitFor()
  assert.match(await warning.innerText(), /Store another picture on only some nodes\.$/)

  await choose(page, 'on one node.png')
  await request(page, 'done').getByText('on one node.png').waitFor()
  assert.equal(await warning.count(), 0)
  for (const node of ['grpc-node1', 'grpc-node3'])
    await cluster.upload('on one node.png', plain(1), node)
  await warning.getByText('on one node.png').waitFor()
  await cluster.request('DELETE', '/delete/on one node.png?node=grpc-node3')
  await warning.waitFor({ state: 'detached' })
})

test('"Chosen nodes only" does not say that a delete can commit while a participant is dead', async () => {
  await cluster.upload('on all.png', plain(1))
  await using pictures = await open('#experiments')
  const { page } = pictures
  const warning = page.getByText('So a delete can commit')
  await choose(page, 'on all.png')
  await warning.waitFor()
  const node = cluster.participant('grpc-node3')
  await node.end('SIGKILL')
  await page.getByText('no transaction can commit').waitFor()
  assert.equal(await warning.count(), 0)
  node.start()
  await warning.waitFor()
})

test('"Chosen nodes only" judges every file of the latest upload, and no file of an earlier upload', async () => {
  const old = ['1', '2', '3', '4', '5'].map((number) => `old ${number}.png`)
  for (const name of old) await cluster.upload(name, plain(1))
  await using pictures = await open('#experiments')
  const { page } = pictures
  await choose(page, 'old 1.png', 'new 1.png', 'old 2.png', 'new 2.png')
  await page.getByText('All nodes have old 1.png and old 2.png. So').waitFor()
  await choose(page, 'old 3.png', 'new 3.png')
  await page.getByText('All nodes have old 3.png. So').waitFor()
  await choose(page, ...old)
  await page.getByText('All nodes have old 1.png, old 2.png, old 3.png and 2 more. So').waitFor()
})

test('Cancel stands in the row of the waiting upload, and not beside a running delete', async () => {
  await cluster.upload('doomed.png', plain(1))
  await using pictures = await open()
  const { page } = pictures
  await pictures.picture('doomed.png').waitFor()
  await cluster.participant('grpc-node3').end('SIGKILL')
  await choose(page, 'waits.png')
  await request(page, 'held').waitFor()
  await page.route('**/delete/*', () => undefined)
  await pictures.delete('doomed.png')
  await page.locator('[data-testid=request][data-kind=delete]').waitFor()
  assert.equal(await cancel(page).count(), 0)
  await page.getByRole('button', { name: 'All 2' }).click()
  const list = page.getByRole('dialog')
  await cancel(request(list, 'held')).click()
  await request(list, 'aborted').getByText('The upload was cancelled.').waitFor()
  assert.equal(await request(list, 'waiting').getAttribute('data-kind'), 'delete')
})

test('after Cancel, the line says that the upload was cancelled, until it is tried again', async () => {
  await using pictures = await open()
  const { page } = pictures
  await pictures.upload('older.png')
  await request(page, 'committed').waitFor()
  const node = cluster.participant('grpc-node3')
  await node.end('SIGKILL')
  await choose(page, 'cancelled.png')
  await cancel(page).click()
  const line = page.getByTestId('request')
  await line.getByText(/^The upload was cancelled\. Aborted: grpc-node3/).waitFor()
  assert.match(await line.innerText(), /cancelled\.png/)
  node.start()
  await cluster.ready()
  assert.deepEqual(await cluster.holders('cancelled.png'), [])
  await line.getByRole('button', { name: 'Try again' }).click()
  await line.getByText(/^Committed/).waitFor()
})

test('a cancelled upload whose answer was lost may have been stored, and "Send again" stores it', async () => {
  await using pictures = await open()
  const { page } = pictures
  await page.route('**/readyz', (route) => route.abort())
  await page.route('**/upload', (route) => route.abort())
  await choose(page, 'perhaps.png')
  await cancel(page).click()
  await request(page, 'unknown').getByText('cancelled, but it may have been stored').waitFor()
  assert.match(await request(page, 'unknown').innerText(), /safely send again\.\s+Send again$/)
  await page.unrouteAll()
  await page.getByRole('button', { name: 'Send again' }).click()
  await request(page, 'committed').waitFor()
})

test('the card of a node says Paused until the pause ends, also after a change of view', async () => {
  await using pictures = await open()
  const { page } = pictures
  // The test itself ends the page's timer of the pause, so the speed of the machine does not matter.
  await page.evaluate(`{
    const wait = setTimeout
    window.setTimeout = (run, ms) => (ms === ${PAUSE_MS} ? void (window.endPause = run) : wait(run, ms))
    undefined
  }`)
  const pause = page.getByRole('button', { name: 'Pause grpc-node2' })
  await pause.click()
  const badge = pictures.node('grpc-node2').getByText('Paused')
  await badge.waitFor()
  for (const name of ['Gallery', 'Protocol']) await page.getByRole('tab', { name }).click()
  await badge.waitFor()
  assert.equal(await page.getByText('Paused', { exact: true }).count(), 1)
  await page.evaluate('endPause()')
  await badge.waitFor({ state: 'detached' })
  await pause.waitFor()
})

test('the first sentence holds above a picture that is on one node', async () => {
  await cluster.upload('lonely.png', plain(1), 'grpc-node2')
  await using pictures = await open()
  await pictures.picture('lonely.png').waitFor()
  const intro = await pictures.page.getByTestId('intro').innerText()
  assert.match(intro, /^A transaction changes all nodes or none: upload a picture/)
})

test('with all participants dead, the page offers no other nodes', async () => {
  await using pictures = await open('#experiments')
  for (const name of PARTICIPANTS) await cluster.participant(name).end('SIGKILL')
  const notice = pictures.page.getByTestId('outage')
  await notice.getByText('grpc-node1, grpc-node2 and grpc-node3').waitFor()
  assert.match(await notice.innerText(), /, so nothing can be stored\.$/)
})

test('a picture that has lost one copy is not called deleted', async () => {
  await cluster.upload('two left.png', plain(1))
  await using pictures = await open()
  await choose(pictures.page, 'two left.png')
  const row = request(pictures.page, 'present')
  await row.waitFor()
  await cluster.request('DELETE', '/delete/two left.png?node=grpc-node3')
  const said = await row.getByText('deleted or replaced since').innerText()
  assert.match(said, /At least one copy has been deleted/)
})
