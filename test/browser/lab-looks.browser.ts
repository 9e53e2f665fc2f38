import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { SIDEWAYS } from './in-page.ts'
import { byId, choose, openLab, PLAYS } from './lab-page.ts'
import { openBrowser } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

for (const size of ['desktop', 'phone'] as const) {
  for (const colors of ['light', 'dark'] as const) {
    test(`lab: lessons have no serious accessibility violation and no horizontal scrolling: ${colors}, ${size}`, async () => {
      await using tab = await openLab(browser, { size, colors, reducedMotion: true })
      for (const { lesson } of PLAYS) {
        await choose(tab.page, lesson)
        await tab.page.locator(byId('play')).click()
        await tab.assertAccessible(`${lesson}, ${colors}, ${size}`)
        assert.equal(await tab.page.evaluate(SIDEWAYS), 0, `${lesson} scrolls sideways`)
      }
    })
  }
}
