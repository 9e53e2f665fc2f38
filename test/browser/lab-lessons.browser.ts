import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { sampleOf } from '../support/thorough.ts'
import { byId, does, openLab, openLesson, PLAYS, playLesson } from './lab-page.ts'
import { openBrowser } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

for (const size of ['desktop', 'phone'] as const) {
  for (const play of size === 'phone' ? sampleOf(PLAYS, 4) : PLAYS) {
    test(`lab: the lesson ${play.lesson} can be completed, ${size}`, async () => {
      await using tab = await openLab(browser, { size })
      await playLesson(tab.page, play, size === 'phone' ? 'touch' : 'mouse')
      await tab.assertSound()
    })
  }
}

for (const play of sampleOf(PLAYS, 4)) {
  test(`lab: lesson ${play.lesson} does not complete by itself if the learner omits its key action`, async () => {
    await using tab = await openLab(browser)
    await openLesson(tab.page, play.lesson, 'mouse')
    for (const click of play.clicks.slice(0, play.decisive)) await does(tab.page, click, 'mouse')
    // The right arrow goes to the next event. This is faster than waiting.
    for (let presses = 0; presses < 300; presses += 1) await tab.page.keyboard.press('ArrowRight')
    const passed = Number.parseFloat(await tab.page.locator('.clock').innerText())
    assert.ok(passed > 5, `only ${passed} s passed`)
    assert.equal(await tab.page.locator(byId('learned')).count(), 0)
  })
}
