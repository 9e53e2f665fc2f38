import assert from 'node:assert/strict'
import { test } from 'node:test'
import { byId, choose, openLab } from './lab-page.ts'
import { openBrowser } from './tab.ts'

/** The most messages that are on their way at once in a busy cluster. */
const MESSAGES = 50

/** Waits for this many frames, and counts the messages that are drawn in each. */
const watched = (frames: number) => `new Promise((resolve) => {
  const counts = []
  const frame = () => {
    counts.push(document.querySelectorAll('.message').length)
    if (counts.length < ${frames}) requestAnimationFrame(frame)
    else resolve(counts)
  }
  requestAnimationFrame(frame)
})`

/** The time is only printed, because it depends on the machine. It should be below 8 ms, which is half of a frame. */
test('lab: the page animates at least 50 Raft messages at once (JavaScript time per frame is reported, not asserted)', async (t) => {
  await using browser = await openBrowser()
  await using tab = await openLab(browser)
  const { page } = tab
  await choose(page, 'free-raft')
  await page.getByLabel('Speed').selectOption('slow')
  await page.getByLabel('Speed').blur()
  await page.locator(byId('play')).click()
  // Each time, every node asks the four others for their votes.
  for (let presses = 0; presses < 3; presses += 1) await page.keyboard.press('a')
  const devtools = await page.context().newCDPSession(page)
  await devtools.send('Performance.enable')
  const scriptTime = async () => {
    const { metrics } = await devtools.send('Performance.getMetrics')
    return metrics.find(({ name }) => name === 'ScriptDuration')?.value ?? 0
  }
  await page.keyboard.press(' ')
  await page.evaluate(watched(5))
  const before = await scriptTime()
  const counts: readonly number[] = await page.evaluate(watched(15))
  const spent = (await scriptTime()) - before
  const least = Math.min(...counts)
  assert.ok(least >= MESSAGES, `only ${least} messages`)
  const each = ((spent * 1000) / counts.length).toFixed(1)
  t.diagnostic(`${each} ms of script a frame, ${counts.length} frames, ${least} messages`)
})
