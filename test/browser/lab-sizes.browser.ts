// The layout of the lab over a sweep of window sizes. The headless browser draws no scroll bars, like a phone.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import type { Browser, Page } from 'playwright-core'
import { isThorough } from '../support/thorough.ts'
import { byId, choose, does, openLab } from './lab-page.ts'
import { openBrowser } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

/** Most of these are just before or after a size at which the layout changes. */
const WIDTHS = [360, 768, 769, 960, 1280, ...(isThorough ? [390, 600, 820, 1024, 1199, 1920] : [])]
const HEIGHTS = [560, 705, 1100, ...(isThorough ? [650, 801] : [])]
const SIZES = WIDTHS.flatMap((width) => HEIGHTS.map((height) => ({ width, height })))
/** A phone that is held sideways is lower than the layout promises. Its tables and menus must work all the same. */
const SIDEWAYS_PHONE = { width: 844, height: 390 }

/** Waits until the page has noticed its new size. */
const DRAWN =
  'await new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)))'

/** A script that lists the nodes that are too small, and the texts and controls that are covered or out of reach. */
const COVERED = `(async () => {
  ${DRAWN}
  const faults = []
  if (document.documentElement.scrollWidth > innerWidth) faults.push('the page scrolls sideways')
  for (const body of document.querySelectorAll('.ring .body')) {
    const { width } = body.getBoundingClientRect()
    if (width < 44) faults.push('a node is ' + Math.round(width) + ' px wide')
  }
  const parts = document.querySelectorAll(
    ':is(.lab-top, .lesson, .stage) :is(button, select, input, h1, h2, p, th, td, caption, output, .legend), .ring .body',
  )
  for (const part of parts) {
    if (!part.checkVisibility({ visibilityProperty: true }) || part.closest('.mark, .visually-hidden')) continue
    // The viewer may scroll a list, and on a narrow screen also the page.
    const list = part.closest('.scroller, .chapters')
    const isNarrow = innerWidth <= 768
    if (isNarrow || list !== null || part.closest('.lesson')) part.scrollIntoView({ block: 'center' })
    if (!isNarrow && !part.closest('.lesson')) scrollTo(0, 0)
    list?.dispatchEvent(new Event('scroll'))
    const range = document.createRange()
    range.selectNodeContents(part)
    const isText = part.matches('h1, h2, p, th, caption, output')
    if (isText && part.textContent.trim() === '') continue
    const { left, top, width, height } = (isText ? range : part).getBoundingClientRect()
    const points = [[0.5, 0.1], [0.5, 0.9], [0.1, 0.5], [0.9, 0.5]]
    for (const [x, y] of points) {
      const hit = document.elementFromPoint(left + x * width, top + y * height)
      if (part.contains(hit) || (part.closest('.ring') && hit?.closest('.ring'))) continue
      const name = part.textContent.trim().slice(0, 30) || part.getAttribute('class')
      faults.push('“' + name + '” is behind ' + (hit === null ? 'the edge' : hit.tagName + '.' + hit.getAttribute('class')))
      break
    }
  }
  for (const list of document.querySelectorAll('.scroller')) list.scrollTop = 0
  scrollTo(0, 0)
  return [...new Set(faults)]
})()`

/** A script that lists the tables that are cut off and do not say so, and those that say so wrongly. */
const CUT_OFF = `(async () => {
  ${DRAWN}
  const faults = []
  for (const table of document.querySelectorAll('.stage table')) {
    let box = table.parentElement
    while (box !== null && (getComputedStyle(box).overflowY === 'visible' || box.clientHeight === 0)) box = box.parentElement
    if (box === null) continue
    const says = () => getComputedStyle(box, '::after').content.includes('Scroll down')
    const isCut = table.getBoundingClientRect().bottom > box.getBoundingClientRect().bottom + 3
    if (isCut && !says()) faults.push('the table ' + table.className + ' looks complete')
    if (box.scrollWidth > box.clientWidth + 1) faults.push('the table ' + table.className + ' is too wide')
    if (!says()) continue
    box.scrollTop = box.scrollHeight
    ${DRAWN}
    if (says()) faults.push('the table ' + table.className + ' promises more at its end')
    box.scrollTop = 0
    ${DRAWN}
  }
  return faults
})()`

/** A script that lists the actions of the open menu that cannot be clicked without scrolling. */
const HIDDEN_ACTIONS = `[...document.querySelectorAll('.menu button')].flatMap((button) => {
  const { left, top, width, height } = button.getBoundingClientRect()
  const isSeen = (y) => button.contains(document.elementFromPoint(left + width / 2, top + y * height))
  return isSeen(0.1) && isSeen(0.9) ? [] : 'the menu hides “' + button.textContent + '”'
})`

/** The scenes with the most to show: the longest card, the tallest tables, and the longest menus. */
const SCENES: Readonly<Record<string, { nodes: string[]; open(page: Page): Promise<void> }>> = {
  'Figure 8 at its first stop': {
    nodes: ['n1', 'n3'],
    async open(page) {
      await choose(page, 'figure-8')
      await does(page, { button: 'play' }, 'mouse')
      await does(page, { until: 1 }, 'mouse')
    },
  },
  'three coordinators with the bill': {
    nodes: ['c1', 'n2'],
    async open(page) {
      await choose(page, 'three-coordinators')
      await does(page, { button: 'wish' }, 'mouse')
      await does(page, { until: 1 }, 'mouse')
      await does(page, { button: 'play' }, 'mouse')
    },
  },
  'a recording of the pictures': {
    nodes: ['c'],
    async open(page) {
      const file = join(import.meta.dirname, '../../../samples/in-doubt.recording')
      await page.locator(byId('recording')).setInputFiles(file)
      await page
        .getByRole('button', { name: /is in doubt about/ })
        .first()
        .click()
      await page.getByLabel('Time shown').press('End')
    },
  },
}

for (const view of ['usual', 'lecture']) {
  for (const [scene, { nodes, open }] of Object.entries(SCENES)) {
    test(`lab: ${scene}, ${view} view: at every size, nodes are large, nothing is covered, a cut table says so, and menus show their actions`, async () => {
      await using tab = await openLab(browser, { reducedMotion: true })
      const { page } = tab
      await open(page)
      if (view === 'lecture') await does(page, { button: 'lecture' }, 'mouse')
      const faults: string[] = []
      for (const size of [...SIZES, SIDEWAYS_PHONE]) {
        const check = async (script: string) => {
          const found: readonly string[] = await page.evaluate(script)
          faults.push(...found.map((fault) => `${size.width} × ${size.height}: ${fault}`))
        }
        await page.setViewportSize(size)
        if (size !== SIDEWAYS_PHONE) await check(COVERED)
        await check(CUT_OFF)
        for (const node of nodes) {
          await page.locator(byId(`node-${node}`)).press('Enter')
          await page.getByRole('dialog').waitFor()
          await check(CUT_OFF)
          await check(HIDDEN_ACTIONS)
          await page.keyboard.press('Escape')
        }
      }
      assert(faults.length === 0, [...new Set(faults)].join('\n'))
      await tab.assertSound()
    })
  }
}

test('lab: a double click on a node chooses no action, also where the menu opens under the pointer', async () => {
  await using tab = await openLab(browser, { reducedMotion: true })
  const { page } = tab
  await page.setViewportSize({ width: 1280, height: 560 })
  await SCENES['Figure 8 at its first stop']?.open(page)
  const { x, y, width, height } =
    (await page.locator(`${byId('node-n3')} .body`).boundingBox()) ?? assert.fail()
  const [left, top] = [x + width / 2, y + height / 2]
  await page.mouse.dblclick(left, top, { delay: 50 })
  const isOnAction = `document.elementFromPoint(${left}, ${top}).closest('.menu button') !== null`
  assert(await page.evaluate(isOnAction), 'the menu is open, with an action under the pointer')
  await tab.assertSound()
})

test('lab: on the smallest phone, the button for a request is above the time bar without scrolling', async () => {
  await using tab = await openLab(browser, { reducedMotion: true })
  const { page } = tab
  await page.setViewportSize({ width: 360, height: 560 })
  const boxOf = async (selector: string) => {
    await page.evaluate('scrollTo(0, 0)')
    return (await page.locator(selector).boundingBox()) ?? assert.fail(selector)
  }
  await SCENES['Figure 8 at its first stop']?.open(page)
  const [button, bar] = [await boxOf(byId('wish')), await boxOf('.time')]
  assert(button.y + button.height <= bar.y, `the bar covers ${button.y + button.height - bar.y} px`)
  await tab.assertSound()
})

test('lab: at every size, the end of the list of lessons can be reached', async () => {
  await using tab = await openLab(browser, { reducedMotion: true })
  const { page } = tab
  await does(page, { button: 'lessons' }, 'mouse')
  for (const size of [...SIZES, SIDEWAYS_PHONE]) {
    await page.setViewportSize(size)
    await page.locator(byId('recording')).click({ trial: true })
  }
  assert((await page.evaluate<number>('scrollY')) > 0, 'the page has scrolled to the end')
  await does(page, { button: 'lesson-three-coordinators' }, 'mouse')
  assert.equal(await page.evaluate('scrollY'), 0, 'the new card is in sight')
  await tab.assertSound()
})
