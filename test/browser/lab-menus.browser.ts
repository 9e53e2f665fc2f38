// What a click or a key does while a menu is open, or after a choice with the mouse.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser, Page } from 'playwright-core'
import { eventually } from '../support/child.ts'
import { byId, choose, does, type Hands, openLab, PLAYS, playToGoal } from './lab-page.ts'
import { openBrowser, type Tab } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

/** A lesson in which time stands still, node 5 sleeps, and the line from node 1 to node 4 is cut. */
async function splitVote(): Promise<Tab> {
  const tab = await openLab(browser)
  await choose(tab.page, 'split-vote')
  return tab
}

const menu = (page: Page) => page.locator('.menu')
const deeds = (page: Page) => page.locator('.story .deed')
const shownTime = async (page: Page) => Number(await page.getByLabel('Time shown').inputValue())

async function openMenu(page: Page, hands: Hands = 'mouse'): Promise<void> {
  await does(page, { button: 'disk-n3' }, hands)
  await menu(page).waitFor()
}

/** Clicks a place of the thing that no menu covers, as a viewer does. */
async function clickBesideMenu(page: Page, id: string, clickCount = 1): Promise<void> {
  const point = await page.evaluate<[number, number] | undefined>(`(() => {
    const thing = document.querySelector('${byId(id)}')
    const { x, y, width, height } = thing.getBoundingClientRect()
    const parts = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8]
    const points = parts.flatMap((a) => parts.map((b) => [x + a * width, y + b * height]))
    return points.find((point) => thing.contains(document.elementFromPoint(...point)))
  })()`)
  await page.mouse.click(...(point ?? assert.fail(`${id} is covered`)), { clickCount })
}

test('lab: the click that closes a menu does not cut or mend a line, and does not wake a node', async () => {
  await using tab = await splitVote()
  const { page } = tab
  for (const [count, id] of ['line-n1-n2', 'line-n1-n4', 'node-n5'].entries()) {
    await openMenu(page)
    await clickBesideMenu(page, id)
    await menu(page).waitFor({ state: 'detached' })
    assert.equal(await deeds(page).count(), count, id)
    await clickBesideMenu(page, id)
    await deeds(page).nth(count).waitFor()
  }
  await tab.assertSound()
})

test('lab: with an open menu, a click on the node that the card highlights wakes it at once', async () => {
  await using tab = await openLab(browser)
  const { page } = tab
  await choose(page, 'elect')
  const id = await page.locator('[data-testid^=node-]:has(.halo)').getAttribute('data-testid')
  await openMenu(page)
  await clickBesideMenu(page, id ?? assert.fail())
  await menu(page).waitFor({ state: 'detached' })
  await deeds(page).waitFor()
})

for (const [click, clickCount] of [
  ['click', 1],
  ['double click', 2],
] as const) {
  test(`lab: with an open menu, a ${click} on the line that the card highlights cuts it at once`, async () => {
    await using tab = await openLab(browser)
    const { page } = tab
    await playToGoal(
      page,
      PLAYS.find(({ lesson }) => lesson === 'in-doubt') ?? assert.fail(),
      'mouse',
    )
    for (const button of ['without', 'wish']) await does(page, { button }, 'mouse')
    await page.locator(`${byId('line-c-n2')}.due`).waitFor()
    await does(page, { node: 'n2' }, 'mouse')
    await menu(page).waitFor()
    await clickBesideMenu(page, 'line-c-n2', clickCount)
    await menu(page).waitFor({ state: 'detached' })
    await page.locator(`${byId('line-c-n2')}.cut`).waitFor()
  })
}

test('lab: no frame undoes a choice that a list has not reported yet, as in Firefox', async () => {
  await using tab = await openLab(browser)
  const { page } = tab
  await choose(page, 'free-raft')
  const lists = [page.getByLabel('Speed'), page.locator(byId('rule'))]
  for (const list of lists) await list.evaluate((it) => Object.assign(it, { selectedIndex: 2 }))
  const chosen = await Promise.all(lists.map((list) => list.inputValue()))
  const before = await shownTime(page)
  await eventually('time passes', async (see) => see(await shownTime(page)) > before + 200)
  await does(page, { button: 'search' }, 'mouse')
  await page.locator(byId('hunt'), { hasText: /\d+ runs with/ }).waitFor()
  assert.deepEqual(await Promise.all(lists.map((list) => list.inputValue())), chosen)
  assert(chosen[0] === 'real' && chosen[1] !== '', chosen.join())
})

test('lab: the click that closes the list of lessons does not cut a line', async () => {
  await using tab = await splitVote()
  const { page } = tab
  await does(page, { button: 'lessons' }, 'mouse')
  await clickBesideMenu(page, 'line-n3-n4')
  await page.getByRole('navigation', { name: 'Lessons' }).waitFor({ state: 'hidden' })
  assert.equal(await deeds(page).count(), 0)
})

test('lab: Enter cuts a line also right after a click has closed a menu', async () => {
  await using tab = await splitVote()
  const { page } = tab
  await openMenu(page)
  await page.getByRole('heading', { name: 'Split the vote' }).click()
  await does(page, { line: 'n1-n2' }, 'keys')
  await deeds(page).waitFor()
})

test('lab: with an open menu, Play, Pause, another node, the slider and the wheel act at once', async () => {
  await using tab = await splitVote()
  const { page } = tab
  const begin = await shownTime(page)
  await openMenu(page)
  await clickBesideMenu(page, 'node-n1')
  await page.getByRole('dialog', { name: 'Node 1' }).waitFor()

  await clickBesideMenu(page, 'play')
  await eventually('time passes', async (see) => see(await shownTime(page)) > begin + 100)
  await openMenu(page)
  await clickBesideMenu(page, 'play')
  await page.locator(`${byId('play')}[aria-label=Play]`).waitFor()

  const paused = await shownTime(page)
  await openMenu(page)
  const slider = (await page.getByLabel('Time shown').boundingBox()) ?? assert.fail()
  await page.mouse.click(slider.x + slider.width / 4, slider.y + slider.height / 2)
  await eventually('time goes back', async (see) => see(await shownTime(page)) < paused)

  await page.setViewportSize({ width: 390, height: 560 })
  await openMenu(page)
  await page.evaluate('scrollTo(0, 0)')
  await page.getByRole('heading', { name: 'Split the vote' }).hover()
  await page.mouse.wheel(0, 200)
  await page.waitForFunction('scrollY > 0')
})

test('lab: Play acts at once also if the node of the open menu is scrolled out of sight', async () => {
  await using tab = await splitVote()
  const { page } = tab
  await page.setViewportSize({ width: 390, height: 844 })
  await does(page, { node: 'n1' }, 'mouse')
  await menu(page).waitFor()
  // On a phone, the menu covers Play until the viewer scrolls down.
  await page.evaluate('scrollTo(0, 400)')
  await clickBesideMenu(page, 'play')
  await menu(page).waitFor({ state: 'detached' })
  assert.equal(await page.locator(byId('play')).getAttribute('aria-label'), 'Pause')
})

test('lab: Escape closes a menu, also one that has lost the focus', async () => {
  await using tab = await splitVote()
  const { page } = tab
  for (const hasFocus of [true, false]) {
    await openMenu(page, 'keys')
    if (!hasFocus) await page.locator(byId('play')).focus()
    await page.keyboard.press('Escape')
    await menu(page).waitFor({ state: 'detached' })
  }
})

test('lab: the arrow keys step the run after the mouse chose the speed, and choose the speed after Tab', async () => {
  await using tab = await splitVote()
  const { page } = tab
  const speed = page.getByLabel('Speed')
  const begin = await shownTime(page)
  // No test can click into the browser's own list. So the first click opens it, and the second one closes it.
  await speed.click()
  await speed.selectOption('slow')
  if (await speed.evaluate((list) => list.matches(':open'))) await speed.click()
  assert(await speed.evaluate((list) => list.matches(':focus')))
  await page.keyboard.press('ArrowRight')
  await eventually('the run goes on', async (see) => see(await shownTime(page)) > begin)
  assert.equal(await speed.inputValue(), 'slow')

  const stepped = await shownTime(page)
  for (const key of ['Shift+Tab', 'Tab', 'ArrowRight']) await page.keyboard.press(key)
  assert.deepEqual([await speed.inputValue(), await shownTime(page)], ['normal', stepped])
})
