import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser, Locator, Page } from 'playwright-core'
import { SIDEWAYS } from './in-page.ts'
import { byId, choose, does, openLab, openLesson, PLAYS } from './lab-page.ts'
import { openBrowser } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

const isPlaying = async (page: Page) =>
  (await page.locator(byId('play')).getAttribute('aria-label')) === 'Pause'

test('lab: Space closes a menu that the mouse has opened and plays, and the arrows reach its ends', async () => {
  await using tab = await openLab(browser)
  const { page } = tab
  await openLesson(page, 'free-raft', 'mouse')
  await does(page, { button: 'play' }, 'mouse')
  // First while time stands still, and then while it runs.
  for (const opener of ['node-n2', 'disk-n2']) {
    await does(page, { button: opener }, 'mouse')
    await page.getByRole('dialog').waitFor()
    await page.keyboard.press(' ')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    assert.equal(await isPlaying(page), true, opener)
    assert.equal(await page.locator('.story .deed').count(), 0)
  }
  const choices = page.getByRole('dialog').getByRole('button')
  for (const [key, choice] of [
    ['ArrowDown', choices.first()],
    ['ArrowUp', choices.last()],
  ] as const) {
    await does(page, { node: 'n2' }, 'mouse')
    await page.getByRole('dialog').waitFor()
    await page.keyboard.press(key)
    assert(await choice.evaluate((button) => button.matches(':focus')), key)
    await page.keyboard.press('Escape')
  }
  await does(page, { node: 'n2' }, 'keys')
  assert(await choices.first().evaluate((button) => button.matches(':focus')))
})

test('lab: Space plays after a click on the slider, on a lamp or on the speed', async () => {
  await using tab = await openLab(browser)
  const { page } = tab
  await openLesson(page, 'free-raft', 'mouse')
  for (const name of ['Time shown', 'One leader a term', 'Speed']) {
    if (await isPlaying(page)) await does(page, { button: 'play' }, 'mouse')
    await page.getByLabel(name).or(page.getByRole('button', { name })).click()
    if (name === 'Speed') await page.keyboard.press('Escape')
    await page.keyboard.press(' ')
    await page.getByRole('button', { name: 'Pause' }).waitFor()
  }
})

test('lab: a search says when the run that it has found breaks, and how to go there', async () => {
  await using tab = await openLab(browser)
  const { page } = tab
  await choose(page, 'free-commit')
  await page.getByLabel('Speed').selectOption('slow')
  await page.locator(byId('rule')).selectOption('P6-no-taken-for-yes')
  await does(page, { button: 'search' }, 'mouse')
  const words = await page.getByText(/enough\. Watch\./).innerText()
  const [, time] =
    /It breaks at (.+?s)\. .*drag the slider to its right end/.exec(words) ?? assert.fail(words)
  await page.getByLabel('Time shown').press('End')
  await page.locator('.lamp.out').first().waitFor()
  await page
    .locator('.story .broken', { hasText: time ?? '' })
    .first()
    .waitFor()
})

const boxOf = async (locator: Locator) => (await locator.boundingBox()) ?? assert.fail('not shown')

async function assertApart(one: Locator, others: Locator, what: string): Promise<void> {
  const a = await boxOf(one)
  for (const other of await others.all()) {
    const b = await boxOf(other)
    const across = Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x)
    const down = Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y)
    assert(across < 1 || down < 1, `${what} covers ${await other.getAttribute('class')}`)
  }
}

async function assertInside(part: Locator, page: Page, what: string): Promise<void> {
  const [a, stage] = [await boxOf(part), await boxOf(page.locator('.stage'))]
  const { width, height } = page.viewportSize() ?? assert.fail()
  assert(
    a.x >= stage.x && a.x + a.width <= Math.min(width, stage.x + stage.width),
    `${what}: too wide`,
  )
  assert(a.y + a.height <= Math.min(height, stage.y + stage.height), `${what}: too low`)
}

for (const [width, height] of [
  [390, 844],
  [1024, 768],
  [1280, 720],
  [1366, 650],
] as const) {
  test(`lab: at ${width}×${height} the play button is whole, and so is a lamp’s explanation, which covers nothing`, async () => {
    await using tab = await openLab(browser, { reducedMotion: true })
    const { page } = tab
    await page.setViewportSize({ width, height })
    for (const { lesson } of PLAYS) {
      await choose(page, lesson)
      await assertInside(page.locator(byId('play')), page, `play in ${lesson}`)
      if (width > 390)
        await assertApart(
          page.locator('.time'),
          page.locator('.ring, .disks'),
          `the time bar of ${lesson}`,
        )
    }
    for (const view of ['normal', 'lecture']) {
      for (const lesson of ['elect', 'three-coordinators']) {
        await choose(page, lesson)
        for (const lamp of await page.locator('.lamp').all()) {
          await lamp.click()
          const [more, what] = [
            page.locator('.lamp-more:visible'),
            `${view} ${lesson}: ${await lamp.innerText()}`,
          ]
          await assertInside(more, page, what)
          await assertApart(more, page.locator('.lamp, .ring, .disks'), what)
          if (width > 390 && view === 'normal')
            await assertApart(page.locator('.time'), page.locator(byId('wish')), `beside ${what}`)
          await assertInside(page.locator(byId('play')), page, `play beside ${what}`)
          assert.equal(await page.evaluate(SIDEWAYS), 0, what)
        }
      }
      await does(page, { button: 'lecture' }, 'mouse')
    }
  })
}
