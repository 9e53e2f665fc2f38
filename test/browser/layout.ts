// Finds text that is cut off, and controls that are covered or out of reach.
import assert from 'node:assert/strict'
import type { Locator, Page } from 'playwright-core'

/**
 * A part that scrolls hides nothing, if the user can scroll the whole control into view. A text may be cut where the box
 * that cuts it draws an ellipsis. A flex box or a grid draws none, whatever its `text-overflow` says.
 */
const FAULTS = `(() => {
  const root = [...document.querySelectorAll('dialog[open]')].at(-1) ?? document.body
  const faults = new Set()
  const around = (element) => (element === null ? [] : [element, ...around(element.parentElement)])
  const isShown = (element) => element.checkVisibility({ visibilityProperty: true }) &&
    around(element).every((each) => getComputedStyle(each).clipPath !== 'inset(50%)' && !each.matches('.skip-link'))
  const nameOf = (element) => element.getAttribute('aria-label') || element.textContent.slice(0, 60) || element.className

  const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT)
  while (texts.nextNode()) {
    const { currentNode: text } = texts
    const boxes = around(text.parentElement).filter((each) => getComputedStyle(each).display !== 'contents')
    if (text.data.trim() === '' || !isShown(boxes[0])) continue
    const range = new Range()
    range.selectNode(text)
    const own = range.getBoundingClientRect()
    // The box of a letter is higher than its ink.
    const slack = parseFloat(getComputedStyle(boxes[0]).fontSize) / 4
    let [judgesX, judgesY] = [true, true]
    for (const box of boxes) {
      const style = getComputedStyle(box)
      const edge = box.getBoundingClientRect()
      const hasEllipsis = style.textOverflow === 'ellipsis' && !/flex|grid/.test(style.display)
      if (/auto|scroll/.test(style.overflowX) || hasEllipsis) judgesX = false
      if (/auto|scroll/.test(style.overflowY) || style.webkitLineClamp !== 'none') judgesY = false
      if (style.overflow === 'visible' && style.contain !== 'paint') continue
      const isCutX = judgesX && (own.left < edge.left - 1 || own.right > edge.right + 1)
      const isCutY = judgesY && (own.top < edge.top - slack || own.bottom > edge.bottom + slack)
      if (isCutX || isCutY) faults.add('cut: ' + text.data)
    }
  }

  for (const control of root.querySelectorAll('button, a[href], input, select, summary, label.button')) {
    if (!isShown(control) || getComputedStyle(control).pointerEvents === 'none') continue
    const scrolled = around(control).map((each) => [each, each.scrollLeft, each.scrollTop])
    // A sticky box is there to be used without scrolling, and scrolling would move away what covers it.
    const isSticky = around(control).some((each) => getComputedStyle(each).position === 'sticky')
    control.scrollIntoView({ block: isSticky ? 'nearest' : 'center', inline: 'center' })
    const [{ left, top, width, height }] = control.getClientRects()
    // The caption of a tile lies on the lower half of its picture.
    const ys = control.matches('.thumbnail') ? [top + 3] : [top + 3, top + height / 2, top + height - 3]
    for (const y of ys) {
      const hit = document.elementFromPoint(left + width / 2, y)
      if (!control.contains(hit)) faults.add('covered: ' + nameOf(control) + ', by ' + (hit?.className ?? 'the edge'))
    }
    for (const [each, x, y] of scrolled) each.scrollTo(x, y)
  }
  if (document.documentElement.scrollWidth > document.documentElement.clientWidth) faults.add('too wide')
  return [...faults]
})()`

/** A browser does not lay out the distant rows of a long list, so their measures would be those of an earlier window. */
export async function layOutAllRows(page: Page): Promise<void> {
  await page.evaluate(`{
    const sheet = new CSSStyleSheet()
    sheet.replaceSync('.long-list > * > li { content-visibility: visible !important; contain: paint }')
    document.adoptedStyleSheets = [sheet]
    undefined
  }`)
}

export function layoutFaults(page: Page): Promise<readonly string[]> {
  return page.evaluate(FAULTS)
}

/** How much of the element is inside the window and inside all that contains it, from 0 to 1. Nothing is scrolled. */
export async function visiblePart(element: Locator): Promise<number> {
  await element.evaluate((each) => each.setAttribute('data-measured', ''))
  return element.page().evaluate(`new Promise((resolve) => {
    const element = document.querySelector('[data-measured]')
    element.removeAttribute('data-measured')
    new IntersectionObserver(([{ intersectionRatio }]) => resolve(intersectionRatio)).observe(element)
  })`)
}

export async function assertWhollyVisible(element: Locator): Promise<void> {
  const part = await visiblePart(element)
  assert.ok(part > 0.99, `${part} of ${element} is visible`)
}
