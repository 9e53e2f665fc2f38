// What the page tells somebody who opens a shared link.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { eventually } from '../support/child.ts'
import { byId, does, openLab, PLAYS, playLesson } from './lab-page.ts'
import { assertWhollyVisible } from './layout.ts'
import { openBrowser, Tab } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

/** Plays the lesson, with its rule off if it has one. Returns the link of that run. */
async function linkOf(id: string, praise: RegExp): Promise<string> {
  await using tab = await openLab(browser)
  const { page } = tab
  await playLesson(page, PLAYS.find(({ lesson }) => lesson === id) ?? assert.fail(id), 'mouse')
  assert.match(await page.locator(byId('learned')).innerText(), praise)
  await does(page, { button: 'share' }, 'mouse')
  return page.url()
}

test('lab: a shared link says that it is a replay and points at Play, until the viewer takes over', async () => {
  await using tab = await Tab.open(browser, await linkOf('lose-no-song', /^You did it!/))
  const { page } = tab
  await page.getByLabel('Time shown').press('Home')
  await page.locator(byId('replay'), { hasText: /replay.*takes over/ }).waitFor()
  await page.locator(`${byId('play')}.pointed`).waitFor()
  assert.equal(await page.locator('.pointed, .halo').count(), 1)
  await does(page, { button: 'wish' }, 'mouse')
  await page.locator(byId('replay')).waitFor({ state: 'detached' })
  await tab.assertSound()
})

for (const [lesson, praise] of [
  ['split-vote', /^You broke it!/],
  ['lose-no-song', /^You did it!/],
] as const) {
  test(`lab: on a phone, a replay of ${lesson} says so after its last click, and needs no room for that`, async () => {
    await using tab = await Tab.open(browser, await linkOf(lesson, praise), { size: 'phone' })
    const { page } = tab
    const badge = page.locator(byId('replay-badge'))
    await page.getByLabel('Time shown').press('End')
    await eventually('the badge shows', async () => {
      await page.getByLabel('Time shown').press('PageDown')
      return badge.isVisible()
    })
    assert.equal(await page.locator(byId('replay')).isVisible(), false)
    const [withBadge, without = 0] = await badge.evaluate((element) => {
      const card = element.closest('section') ?? element
      const before = card.getBoundingClientRect().height
      element.remove()
      return [before, card.getBoundingClientRect().height]
    })
    assert((withBadge ?? 0) <= without, `${withBadge} against ${without}`)
  })
}

for (const [lesson, praise] of [
  ['elect', /^You did it!/],
  ['one-no', /^You broke it!/],
] as const) {
  test(`lab: at the end of a replay of ${lesson}, the card does not praise somebody who only watched`, async () => {
    await using tab = await Tab.open(browser, await linkOf(lesson, praise))
    const { page } = tab
    await page.getByLabel('Time shown').press('End')
    assert.match(
      await page.locator(byId('learned')).innerText(),
      /^The shared run reached the goal/,
    )
    assert.equal(await page.locator(byId('replay')).count(), 0)
  })
}

test('lab: in Lecture view at 1366 × 650, a replay of Figure 8 shows its whole last step', async () => {
  await using tab = await Tab.open(browser, await linkOf('figure-8', /^You broke it!/))
  const { page } = tab
  await page.setViewportSize({ width: 1366, height: 650 })
  await page.locator(byId('lecture')).click()
  const step = page.locator(`${byId('lesson')} .step`)
  await page.getByLabel('Time shown').press('End')
  await eventually('the last step shows', async () => {
    await page.getByLabel('Time shown').press('PageDown')
    return step.isVisible()
  })
  await page.locator(`.after-last-click ${byId('replay')}`).waitFor()
  await assertWhollyVisible(step)
})
