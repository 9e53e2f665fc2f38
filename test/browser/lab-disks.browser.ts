// The table of disks while a record is being written.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser, Page } from 'playwright-core'
import { byId, choose, does, openLab } from './lab-page.ts'
import { openBrowser } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

const MAX_STEPS = 60

/** Goes from event to event until the row of node 1 has this text. */
async function stepUntil(page: Page, text: string): Promise<void> {
  const row = page.locator(byId('shelf-n1'), { hasText: text })
  for (let steps = 0; (await row.count()) === 0; steps += 1) {
    assert(steps < MAX_STEPS, `the row never shows “${text}”`)
    await does(page, { button: 'step' }, 'mouse')
  }
}

for (const size of ['desktop', 'small', 'phone'] as const) {
  test(`lab, ${size} screen: an abort that is being written is marked, keeps the lock, and does not make the table higher`, async () => {
    await using tab = await openLab(browser, { size, reducedMotion: true })
    const { page } = tab
    const height = async () => (await page.locator(byId('shelves')).boundingBox())?.height
    const lock = page.locator(byId('shelf-n1')).getByRole('img', { name: 'sun, locked' })
    await choose(page, 'one-no')
    await does(page, { button: 'play' }, 'mouse')
    await does(page, { node: 'n2', hand: 'fill' }, 'mouse')
    for (const label of ['T1', 'T2']) {
      await does(page, { button: 'wish' }, 'mouse')
      await stepUntil(page, `${label} prepare (abort, not on the disk yet)`)
      assert.equal(await lock.count(), 1)
      const whileWriting = await height()
      await stepUntil(page, `${label} prepare abort`)
      assert.equal(await lock.count(), 0)
      assert.equal(whileWriting, await height())
    }
    await tab.assertSound()
  })
}
