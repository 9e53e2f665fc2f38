import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser, Locator, Page } from 'playwright-core'
import { sampleOf } from '../support/thorough.ts'
import { SIDEWAYS } from './in-page.ts'
import { byId, choose, does, LAB, openLab, openLesson, PLAYS, playToGoal } from './lab-page.ts'
import { openBrowser, SIZES, Tab } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

/** A page on a small projector. */
async function projector(): Promise<Tab> {
  const tab = await openLab(browser)
  await tab.page.setViewportSize({ width: 1280, height: 720 })
  return tab
}

async function assertSeen(target: Locator, what: string): Promise<void> {
  const box = await target.boundingBox()
  assert.ok(
    box !== null && box.y >= 0 && box.y + box.height <= 720,
    `${what} ${JSON.stringify(box)}`,
  )
  const card = await target.page().locator('.card', { has: target }).boundingBox()
  assert.ok(card !== null && box.y + box.height <= card.y + card.height, `${what} is cut off`)
  assert.ok(box.x + box.width <= card.x + card.width, `${what} is wider than its card`)
}

const clock = async (page: Page) => Number.parseFloat(await page.locator('.clock').innerText())

/** The lecture view slows elections down, so a split vote can take more than half a minute there. */
const ELECTION_SPEEDS = { 'the usual view': 1, 'the lecture view': 0.15 }

for (const [view, speed] of Object.entries(ELECTION_SPEEDS)) {
  test(`lab: in ${view} on a low-resolution projector, a lesson’s controls stay visible and nothing scrolls sideways`, async () => {
    await using tab = await projector()
    const { page } = tab
    if (view === 'the lecture view') await page.locator(byId('lecture')).click()
    for (const play of sampleOf(PLAYS, 3)) {
      await choose(page, play.lesson)
      await assertSeen(page.locator(byId('play')), play.lesson)
      await playToGoal(page, play, 'mouse', speed)
      await assertSeen(page.locator(byId('play')), play.lesson)
      await assertSeen(page.locator(byId('next')), play.lesson)
      assert.equal(await page.evaluate(SIDEWAYS), 0, `${play.lesson} scrolls sideways`)
    }
  })
}

test('lab: the menu lists the lessons under their headings, and each has a link of its own', async () => {
  await using tab = await projector()
  await tab.page.locator(byId('lessons')).click()
  const menu = tab.page.getByRole('navigation', { name: 'Lessons' })
  const headings = await menu.getByRole('heading').allTextContents()
  assert.deepEqual(headings, [
    'Raft',
    'Two-phase commit',
    'Both together',
    'Free play',
    'Your own cluster',
  ])
  const link = menu.getByRole('link', { name: /^Leave everybody in doubt ?4 min$/ })
  assert.equal(await link.getAttribute('href'), '#in-doubt')
  await using other = await Tab.open(browser, `${LAB}#in-doubt`)
  await other.page.getByRole('heading', { name: 'Leave everybody in doubt' }).waitFor()
})

test('lab: a lesson shows only its current instruction, so that later ones do not give away the answer', async () => {
  await using tab = await projector()
  await openLesson(tab.page, 'split-vote', 'mouse')
  const lesson = tab.page.locator(byId('lesson'))
  assert.doesNotMatch(await lesson.innerText(), /Nobody/)
  await does(tab.page, { node: 'n1', hand: 'timeout' }, 'mouse')
  await does(tab.page, { node: 'n2', hand: 'timeout' }, 'mouse')
  await lesson.getByText('Press play. Who wins?').waitFor()
  assert.doesNotMatch(await lesson.innerText(), /let its time run out/)
})

test('lab: when a lesson’s goal can no longer be reached, the page says why and offers to rewind', async () => {
  await using tab = await projector()
  await openLesson(tab.page, 'split-vote', 'mouse')
  await does(tab.page, { node: 'n1', hand: 'timeout' }, 'mouse')
  await tab.page.locator(byId('play')).click()
  await tab.page.locator(byId('lost'), { hasText: 'A vote is split only if' }).waitFor()
  assert.equal(await tab.page.locator('.pointed, .halo').count(), 0, 'no click is highlighted')
  await tab.page.getByRole('button', { name: 'Go back', exact: true }).click()
  await tab.page.locator(byId('lost')).waitFor({ state: 'detached' })
  for (const node of ['n1', 'n2']) {
    const isOut =
      (await tab.page.locator(byId(`node-${node}`)).getAttribute('data-role')) !== 'Follower'
    if (!isOut) await does(tab.page, { node, hand: 'timeout' }, 'mouse')
  }
  await tab.page.locator(byId('play')).click()
  await tab.page.locator(byId('learned')).waitFor()
})

test('lab: at projector resolution, the play button stays visible after the user rewinds the simulation, and the lesson can continue', async () => {
  await using tab = await projector()
  const { page } = tab
  await page.locator(byId('lecture')).click()
  await openLesson(page, 'three-coordinators', 'mouse')
  await does(page, { node: 'c2', hand: 'crash' }, 'mouse')
  await assertSeen(page.locator(byId('back')), 'back')
  await page.locator(byId('back')).click()
  await page.locator(byId('other-runs')).waitFor()
  await assertSeen(page.locator(byId('play')), 'play')
  await page.locator(byId('wish')).click()
  await does(page, { until: 1 }, 'mouse')
})

test('lab: the lecture view shows votes in large type, slows elections down, and says if votes are split', async () => {
  await using tab = await projector()
  const { page } = tab
  await page.locator(byId('lecture')).click()
  await openLesson(page, 'split-vote', 'mouse')
  await assertSeen(page.getByText('two lines are cut'), 'the situation')
  const label = await page.locator('.role').first().boundingBox()
  assert.ok(label !== null && label.height > 24, JSON.stringify(label))
  const icon = (button: Locator) => button.locator('path').getAttribute('d')
  assert.notEqual(
    await icon(page.locator(byId('lecture'))),
    await icon(page.getByRole('button', { name: 'Theme' })),
  )
  for (const node of ['n1', 'n2']) await does(page, { node, hand: 'timeout' }, 'mouse')
  const from = Date.now()
  await page.locator(byId('play')).click()
  await page.getByText('2 of 5 votes').first().waitFor()
  const passed = (await clock(page)) * 1000
  assert.ok(passed < (Date.now() - from) / 3, `${passed} ms of the run at the speed of real time`)
  await page.locator(byId('node-n3'), { hasText: 'voted for 1' }).waitFor()
  const votes = await page.getByText('2 of 5 votes').first().boundingBox()
  assert.ok(votes !== null && votes.height > 18, JSON.stringify(votes))
  await page
    .locator(byId('caption'))
    .getByText(/^Split vote, nobody wins term 1/)
    .waitFor()
})

/** A script that lists, for each mark of the leader and each song in the table, whether the mark covers the song's letter. */
const MARKS_ON_LETTERS = `[...document.querySelectorAll('.pointers > *')].flatMap((mark) =>
  [...document.querySelectorAll('td .cell')].map((cell) => {
    const range = document.createRange()
    range.selectNode(cell.firstChild)
    const [a, b] = [mark.getBoundingClientRect(), range.getBoundingClientRect()]
    return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom
  }),
)`

test('lab: in the lecture view, no mark covers the letter of a song', async () => {
  await using tab = await projector()
  const { page } = tab
  await page.locator(byId('lecture')).click()
  for (const lesson of ['figure-8', 'figure-8-commit']) {
    await openLesson(page, lesson, 'mouse')
    await does(page, { button: 'play' }, 'mouse')
    await does(page, { until: 1 }, 'mouse')
    for (const size of Object.values(SIZES)) {
      await page.setViewportSize(size)
      const covers = await page.evaluate<boolean[]>(MARKS_ON_LETTERS)
      assert.deepEqual([...new Set(covers)], [false], `${lesson} at ${JSON.stringify(size)}`)
    }
  }
})

test('lab: the demo of what goes wrong without a Raft safety rule begins less than 4 s before its first click', async () => {
  await using tab = await projector()
  await openLesson(tab.page, 'free-raft', 'mouse')
  await tab.page.locator(byId('rule')).selectOption('O4-minority-elects')
  await tab.page.locator(byId('search')).click()
  await tab.page.getByText(/enough. Watch./).waitFor()
  const from = await clock(tab.page)
  await tab.page.locator('.track .mark').first().waitFor()
  assert.ok((await clock(tab.page)) - from < 4, `from ${from} s`)
  await tab.page.getByLabel('Time shown').press('End')
  await tab.page.locator('.lamp.out').waitFor()
})

test('lab: node 1 is reachable within 15 Tab presses, and the space bar starts the simulation even while that node has the focus', async () => {
  await using tab = await projector()
  const { page } = tab
  await choose(page, 'split-vote', 'keys')
  const focused = () => page.evaluate('document.activeElement.dataset.testid')
  let tabs = 0
  for (; tabs < 15 && (await focused()) !== 'node-n1'; tabs += 1) await page.keyboard.press('Tab')
  assert.equal(await focused(), 'node-n1', `after ${tabs} tabs`)
  await page.keyboard.press('Enter')
  await page.keyboard.press('Enter')
  assert.equal(await focused(), 'node-n1')
  await page.keyboard.press(' ')
  await page.locator(`${byId('play')}[aria-label=Pause]`).waitFor()
  assert.equal(await page.getByRole('dialog').count(), 0)
})

test('lab: no animation runs if the browser is set to prefer reduced motion', async () => {
  await using tab = await openLab(browser, { reducedMotion: true })
  await tab.page.locator('.halo').waitFor()
  const running = await tab.page.evaluate('document.getAnimations().length')
  assert.equal(running, 0)
})

test('lab: when the lab is opened from a local file, its share link does not reveal the file: URL', async () => {
  await using tab = await projector()
  await tab.page.locator(byId('share')).click()
  const told = await tab.page.locator(byId('toast')).innerText()
  assert.match(told, /behind the address of any copy of this lab/)
  assert.doesNotMatch(told, /file:/)
})
