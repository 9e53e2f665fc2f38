import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser, Page } from 'playwright-core'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { PARTICIPANTS, PicturesPage } from './pictures-page.ts'
import { plain } from './png.ts'
import { watchSocketWords } from './socket-words.ts'
import { OFFLINE, openBrowser, SIZES } from './tab.ts'

let browser: Browser
let cluster: PictureCluster

before(async () => {
  const env = { LOG_LEVEL: 'warn', RECORD: 'test' }
  ;[browser, cluster] = await Promise.all([openBrowser(), PictureCluster.start({ env })])
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

async function open(size: 'small' | 'phone', fragment: string): Promise<PicturesPage> {
  const pictures = await PicturesPage.open(browser, cluster.url, { size }, fragment)
  pictures.tab.expect(OFFLINE)
  pictures.tab.expect(/status of (409|503)/)
  return pictures
}

function choose(page: Page, names: readonly string[]): Promise<void> {
  const files = names.map((name, index) => ({ name, mimeType: 'image/png', buffer: plain(index) }))
  return page.getByTestId('file-input').setInputFiles(files)
}

async function stored(part: string): Promise<readonly string[]> {
  return Object.keys((await cluster.get(`/list?contains=${part}`)).body)
}

const request = (page: Page, state: string) =>
  page.locator(`[data-testid=request][data-state=${state}]`)

for (const victim of ['grpc-node2', 'http-node1']) {
  test(`gallery: while ${victim} is dead, a batch of uploads pauses and the page says why; the batch then resumes without losing a photo`, async () => {
    await using pictures = await open('small', '#protocol')
    const { page } = pictures
    const socketWords = await watchSocketWords(page)
    const node = cluster.all.find(({ name }) => name === victim) ?? assert.fail()
    const names = Array.from({ length: 20 }, (_, index) => `${victim}-${10 + index}.png`)
    let sent = 0
    await page.route('**/upload', async (route) => {
      sent += 1
      if (sent === 5) await node.end('SIGKILL')
      await route.continue()
    })
    await choose(page, names)
    await request(page, 'held').waitFor()
    const why =
      victim === 'http-node1'
        ? /^The coordinator does not answer.*cannot change pictures now/
        : /^No answer from grpc-node2, so nothing can be stored: every node must vote yes/
    await page.getByText(why).waitFor()
    await page
      .getByTestId('batch')
      .getByText(/^Waiting at \d of 20$/)
      .waitFor()
    if (victim !== 'http-node1') await pictures.tab.assertAccessible('a batch that waits')
    for (let poll = 0; poll < 6; poll += 1) await page.waitForRequest('**/readyz')
    assert.equal(sent, 5, 'nothing is sent while the node is dead')
    node.start()
    await eventually(
      'all are stored',
      async (see) => see(await stored(victim).catch(() => [])).length === 20,
      90_000,
    )
    await page.getByRole('button', { name: 'All 20' }).click()
    await eventually(
      'all are called committed',
      async (see) =>
        see(await page.getByRole('dialog').locator('[data-state=committed]').count()) === 20,
    )
    await page.getByText(why).waitFor({ state: 'detached' })
    for (const name of names) assert.deepEqual(await cluster.holders(name), PARTICIPANTS)
    assert.deepEqual(await socketWords(), [])
    await pictures.tab.assertSound()
  })
}

test('gallery: uploads that are waiting for a dead participant can be cancelled, and are not sent when it is back', async () => {
  await using pictures = await open('phone', '#gallery')
  const { page } = pictures
  const node = cluster.participant('grpc-node3')
  await node.end('SIGKILL')
  await choose(page, ['cancelled-1.png', 'cancelled-2.png'])
  await request(page, 'held').waitFor()
  await page.getByRole('button', { name: 'Cancel the rest' }).click()
  await request(page, 'aborted').getByText('grpc-node3 did not vote').waitFor()
  node.start()
  await choose(page, ['not-cancelled.png'])
  await request(page, 'committed').waitFor()
  assert.deepEqual(await stored('cancelled'), ['not-cancelled.png'])
})

test('gallery: a like whose response is lost shows as "outcome unknown" even if a retry is refused, and in the end counts once', async () => {
  await cluster.upload('a liked.png', plain(1))
  await using pictures = await open('small', '#protocol')
  const { page } = pictures
  let attempts = 0
  await page.route('**/like/*', async (route) => {
    attempts += 1
    if (attempts === 1) await route.fetch().then(() => route.abort('connectionreset'))
    else if (attempts === 2)
      await route.fulfill({ status: 503, json: { code: 'STOPPING', error: 'Stopping.' } })
    else await route.continue()
  })
  await page.getByRole('button', { name: /^Like a liked/ }).click()
  await page.getByRole('button', { name: 'Ask again' }).click()
  await request(page, 'unknown').getByText('an earlier attempt may have worked').waitFor()
  await page.getByRole('button', { name: 'Ask again' }).click()
  await request(page, 'committed').waitFor()
  assert.equal((await cluster.get('/search/a liked.png')).body['likes'], 1)
})

test('gallery: on a phone, pictures begin near the top of the screen, and a newly uploaded picture is scrolled into view', async () => {
  // More than one page of the list.
  for (let index = 0; index < 220; index += 1)
    await cluster.upload(`m${index}.png`, plain(1), 'grpc-node1')
  await using pictures = await open('phone', '#gallery')
  const { page } = pictures
  const first = page.getByTestId('picture').first()
  assert.ok(((await first.boundingBox())?.y ?? Number.NaN) < SIZES.phone.height / 4)
  const save = page.getByRole('button', { name: 'Save what happened' })
  assert.equal(await save.count(), 0)
  for (const name of ['zz last.png', '0 first.png']) {
    await page.getByTestId('picture').nth(60).scrollIntoViewIfNeeded()
    await choose(page, [name])
    await eventually(`${name} is in view`, async (see) => {
      const box = see(await pictures.picture(name).boundingBox())
      return box !== null && box.y > 0 && box.y + box.height < SIZES.phone.height / 2
    })
  }
  assert.equal(await page.getByTestId('toast').count(), 0)
  await page.getByRole('tab', { name: 'Protocol' }).click()
  await save.waitFor()
})
