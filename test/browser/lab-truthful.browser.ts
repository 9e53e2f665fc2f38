import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser, Page } from 'playwright-core'
import { byId, choose, does, LAB, openLab, openLesson, PLAYS, playToGoal } from './lab-page.ts'
import { openBrowser } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

const playOf = (id: string) => PLAYS.find(({ lesson }) => lesson === id) ?? assert.fail(id)
const marks = (page: Page) =>
  page
    .locator('.lessons a', { hasText: '✓ done' })
    .evaluateAll((all) => all.map((each) => each.getAttribute('href')))

test('lab: Space plays after a click on a button, and presses a button that Tab has reached', async () => {
  await using tab = await openLab(browser)
  const { page } = tab
  await openLesson(page, 'one-write', 'mouse')
  await does(page, { button: 'wish' }, 'mouse')
  await does(page, { until: 'stopped' }, 'mouse')
  await page.keyboard.press(' ')
  await does(page, { until: 2 }, 'mouse')
  assert.equal(await page.locator(byId('wish')).innerText(), 'Add song B')
  for (const key of ['Shift+Tab', 'Tab', ' ']) await page.keyboard.press(key)
  await page.locator(byId('wish'), { hasText: 'Add song C' }).waitFor()
})

test('lab: two tabs keep each other’s marks, watching a link earns none, and Start again drops the link', async () => {
  await using tab = await openLab(browser)
  const { page } = tab
  const other = await page.context().newPage()
  await other.goto(LAB)
  await playToGoal(other, playOf('one-no'), 'mouse')
  await page.bringToFront()
  await playToGoal(page, playOf('elect'), 'mouse')
  await other.reload()
  assert.deepEqual(await marks(other), ['#elect', '#one-no'])

  await does(page, { button: 'share' }, 'mouse')
  assert.match(page.url(), /#elect\/.+start/)
  await using watcher = await openLab(browser)
  await watcher.page.goto(page.url())
  await watcher.page.getByLabel('Speed').selectOption('real')
  await watcher.page.locator(byId('learned')).waitFor()
  await watcher.page.waitForTimeout(300)
  assert.deepEqual(await marks(watcher.page), [])

  for (const each of [page, watcher.page]) {
    await does(each, { button: 'restart' }, 'mouse')
    assert.equal(each.url(), `${LAB}#elect`)
  }
  await does(watcher.page, { node: 'n4' }, 'mouse')
  await watcher.page.locator('.lessons a', { hasText: '✓ done' }).waitFor({ state: 'attached' })
})

test('lab: on a phone, the lamps are in sight with the card that says to watch them', async () => {
  await using tab = await openLab(browser, { size: 'phone' })
  const { page } = tab
  for (const lesson of ['figure-8', 'three-coordinators']) {
    await choose(page, lesson, 'touch')
    const lamps = (await page.locator('.lamps').boundingBox()) ?? assert.fail()
    const bar = (await page.locator('.time').boundingBox()) ?? assert.fail()
    assert(lamps.y > 0 && lamps.y + lamps.height <= bar.y, lesson)
  }
})

test('lab: the search goes to just before its first click, and a node that gives up says why with no red lamp', async () => {
  await using tab = await openLab(browser)
  const { page } = tab
  await openLesson(page, 'free-raft', 'mouse')
  const searched = async (bug: string, sign: string) => {
    await page.locator(byId('rule')).selectOption(bug)
    await page.locator(byId('search')).click()
    await page.getByText(/\. Watch\./).waitFor()
    assert.equal(await page.locator('.story .deed').count(), 0, `${bug}: a click has passed`)
    await page.getByLabel('Time shown').press('End')
    await page.locator(byId('play')).click()
    await page.locator(sign).first().waitFor()
  }
  await searched('R6-log-not-compared', '.lamp.out')
  await searched('R24-wiped-disk-votes', '.lamp.out')
  await searched('R6-vote-seen-is-vote-given', '[data-role="Gave up"]')
  await page.locator(byId('play')).click()
  await page
    .getByText(/gives up rather than change its vote .* “One leader a term”/)
    .first()
    .waitFor()
  await page
    .locator('.happened')
    .getByText(/a vote is given once in a term/)
    .first()
    .waitFor()
  assert.equal(await page.locator('.lamp.out').count(), 0)
  await tab.assertSound()
})
