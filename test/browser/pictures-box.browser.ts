// The box of changes shows the whole reason of a failed like, and hides no button. SHOTS=DIR keeps screenshots.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { click, middleOf } from './hand.ts'
import { assertWhollyVisible } from './layout.ts'
import { PicturesPage } from './pictures-page.ts'
import { plain } from './png.ts'
import { openBrowser } from './tab.ts'

const SHOTS = process.env['SHOTS']
const LONG = 'p33, with a name that is much too long for any row of the page.png'

let browser: Browser
let cluster: PictureCluster

// Two participants are dead, so every like aborts at the short timeout.
before(async () => {
  const env = { FAULTS: 'true', VOTE_TIMEOUT_MS: '300' }
  ;[browser, cluster] = await Promise.all([openBrowser(), PictureCluster.start({ env })])
  const names = [LONG, ...Array.from({ length: 30 }, (_, at) => `p${10 + at}.png`)]
  for (const [at, name] of names.entries())
    assert.equal((await cluster.upload(name, plain(at), 'grpc-node1')).status, 200)
  for (const name of ['grpc-node2', 'grpc-node3']) await cluster.participant(name).end('SIGKILL')
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

async function open(view: string, width: number, height: number): Promise<PicturesPage> {
  const pictures = await PicturesPage.open(browser, cluster.url, {}, `#${view}`)
  await pictures.page.setViewportSize({ width, height })
  await pictures.page.getByTestId('outage').waitFor()
  await pictures.picture('p39.png').waitFor({ state: 'attached' })
  await pictures.tilesInSight()
  return pictures
}

test('at 1366 × 650, the empty box leaves the buttons of the second row in sight', async () => {
  await using pictures = await open('protocol', 1366, 650)
  const { page } = pictures
  await page.getByText('No changes yet').waitFor()
  if (SHOTS !== undefined) await page.screenshot({ path: join(SHOTS, 'empty box.png') })
  const hearts = (await page.getByRole('button', { name: /^Like/ }).all()).slice(0, 10)
  const tops = await Promise.all(hearts.map(async (heart) => (await middleOf(heart))[1]))
  const second = hearts[tops.findIndex((top) => top > (tops[0] ?? 0) + 10)] ?? assert.fail()
  await assertWhollyVisible(second)
})

test('in a low window with an open legend, the box still holds the whole row of a waiting upload', async () => {
  await using pictures = await open('protocol', 1280, 560)
  const { page } = pictures
  await page.getByRole('button', { name: 'Legend' }).click()
  const file = { name: `new ${LONG}`, mimeType: 'image/png', buffer: plain(1) }
  await page.getByTestId('file-input').setInputFiles(file)
  const box = page.getByRole('region', { name: 'Your changes' })
  await assertWhollyVisible(box.getByRole('button', { name: 'Cancel' }))
  if (SHOTS !== undefined) await page.screenshot({ path: join(SHOTS, 'legend.png') })
  assert.equal(await box.evaluate((each) => each.scrollHeight - each.clientHeight), 0)
})

for (const [what, uploads] of [
  ['one waiting upload', 1],
  ['the rows of several waiting uploads', 3],
] as const) {
  test(`with an open legend and ${what}, the box hides no focus, and its own focus scrolls nothing`, async () => {
    await cluster.deleteEverywhere('p10.png')
    await using pictures = await open('protocol', 1280, 560)
    const { page } = pictures
    const file = (at: number) => ({
      name: `${at} ${LONG}`,
      mimeType: 'image/png',
      buffer: plain(1),
    })
    await page.getByTestId('file-input').setInputFiles([1, 2, 3].slice(0, uploads).map(file))
    const box = page.getByRole('region', { name: 'Your changes' })
    const cancel = box.getByRole('button', { name: 'Cancel', exact: true })
    await cancel.waitFor()
    await page.getByRole('button', { name: 'Legend' }).click()
    const details = page.getByRole('button', { name: /^Details of/ }).first()
    // At some of these heights, that button is in the window, but under the box. A narrower box has more rows.
    for (const width of [1280, 1000]) {
      for (let height = 560; height <= 860; height += 20) {
        const where = `at ${width} × ${height}`
        await page.setViewportSize({ width, height })
        await page.evaluate(
          'new Promise((drawn) => requestAnimationFrame(() => setTimeout(drawn)))',
        )
        await page.evaluate('scrollTo(0, 0)')
        for (const inside of [box, cancel]) await inside.focus()
        assert.equal(await page.evaluate('scrollY'), 0, where)
        await details.focus()
        const [button, below] = [await details.boundingBox(), await box.boundingBox()]
        assert.ok(button && below && button.y + button.height <= below.y + 1, where)
      }
    }
  })
}

test('at 683 × 650 in an outage, the row of a failed like is in the first screen', async () => {
  await using pictures = await open('protocol', 683, 650)
  const { page } = pictures
  await click(page, await pictures.lowestHeart(LONG))
  const box = page.getByRole('region', { name: 'Your changes' })
  await box.getByRole('button', { name: 'Try again' }).waitFor()
  if (SHOTS !== undefined) await page.screenshot({ path: join(SHOTS, 'first screen.png') })
  assert.equal(await page.evaluate('scrollY'), 0)
  await assertWhollyVisible(box)
})

test('on a small phone, a like that fails for two reasons does not cover the lowest heart', async () => {
  await using pictures = await open('gallery', 360, 740)
  const { page } = pictures
  // The nodes vote like this after two quick clicks in an outage, because the first like still has the locks.
  const locked = { vote: 'VoteAbort', reason: 'PICTURE_LOCKED' }
  await page.route('**/like/*', async (route) => {
    const response = await route.fetch()
    const body = (await response.json()) as { readonly votes: readonly { readonly node: string }[] }
    const votes = body.votes.map((it) => (it.node === 'grpc-node3' ? it : { ...it, ...locked }))
    await route.fulfill({ response, json: { ...body, votes } })
  })
  const place = await pictures.lowestHeart(LONG)
  const grid = () => page.getByRole('region', { name: 'Gallery' }).boundingBox()
  const room = await grid()
  for (let clicks = 1; clicks <= 5; clicks += 1) {
    await click(page, place)
    if (clicks > 1)
      await page.getByRole('button', { name: `${clicks} of ${clicks} failed` }).waitFor()
    await page
      .getByTestId('request')
      .getByText(/locked.*did not vote/)
      .waitFor()
  }
  if (SHOTS !== undefined) await page.screenshot({ path: join(SHOTS, 'two reasons.png') })
  assert.deepEqual(await grid(), room)
})

for (const [view, width, height] of [
  ['protocol', 1366, 650],
  ['protocol', 1280, 560],
  ['protocol', 683, 650],
  ['gallery', 1024, 700],
  ['gallery', 683, 650],
  ['gallery', 390, 844],
] as const) {
  test(`${view}, ${width} × ${height}: five clicks on the lowest heart are all sent, and the whole reason is shown beside a long name`, async () => {
    await using pictures = await open(view, width, height)
    const { page } = pictures
    const place = await pictures.lowestHeart(LONG)
    const grid = () => page.getByRole('region', { name: 'Gallery' }).boundingBox()
    const room = await grid()
    const row = page.locator('[data-testid=request][data-state=aborted]')
    for (let clicks = 1; clicks <= 5; clicks += 1) {
      await click(page, place)
      const count = page.getByRole('button', { name: `${clicks} of ${clicks} failed` })
      await (clicks === 1 ? row : count).waitFor()
    }
    if (SHOTS !== undefined)
      await page.screenshot({ path: join(SHOTS, `failed like-${view}-${width}x${height}.png`) })
    assert.deepEqual(await grid(), room)
    const reason = row.getByText(/^Aborted: .*did not vote/)
    assert.equal(await reason.evaluate((each) => each.scrollWidth - each.clientWidth), 0)
    // Letters reach a little out of their line. A hidden line would be twice as high as this limit.
    assert.ok((await reason.evaluate((each) => each.scrollHeight - each.clientHeight)) < 6)
  })
}
