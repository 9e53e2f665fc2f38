// Clicks and taps that last as long as those of a hand.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Locator, Page } from 'playwright-core'

export const PRESS_MS = 100

export type Point = readonly [number, number]

export async function middleOf(control: Locator): Promise<Point> {
  const { x, y, width, height } = (await control.boundingBox()) ?? assert.fail()
  return [x + width / 2, y + height / 2]
}

export function click(page: Page, at: Point): Promise<void> {
  return page.mouse.click(...at, { delay: PRESS_MS })
}

export async function tap(page: Page, [x, y]: Point): Promise<void> {
  const session = await page.context().newCDPSession(page)
  await session.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x, y }] })
  await sleep(PRESS_MS)
  await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] })
  await session.detach()
}

/**
 * Presses as soon as the page has drawn what `change` causes in `watched`. It is timed in the page, so load does not
 * matter. `at` is a point, or selects a control. `fields` go into the click.
 */
export async function clickJustAfter(
  page: Page,
  watched: string,
  at: Point | string,
  change: () => Promise<unknown>,
  fields: object = {},
): Promise<void> {
  await page.evaluate(`{
    const watched = () => document.querySelector('${watched}')?.textContent
    const before = watched()
    window.clicked = new Promise((resolve) => new MutationObserver((_, observer) => {
      if (watched() === before) return
      observer.disconnect()
      const at = ${JSON.stringify(at)}
      const box = typeof at === 'string' && document.querySelector(at).getBoundingClientRect()
      const [clientX, clientY] = box ? [box.x + box.width / 2, box.y + box.height / 2] : at
      const place = { bubbles: true, cancelable: true, clientX, clientY, pointerType: 'mouse' }
      const send = (event) => document.elementFromPoint(clientX, clientY).dispatchEvent(event)
      const click = new PointerEvent('click', { ...place, detail: 1, ...${JSON.stringify(fields)} })
      send(new PointerEvent('pointerdown', place))
      setTimeout(() => resolve(send(click)), ${PRESS_MS})
    }).observe(document.body, { subtree: true, childList: true, characterData: true }))
    undefined
  }`)
  await change()
  await page.evaluate('window.clicked')
}

export const notTaken = (page: Page) => page.getByRole('alert').getByText('was not taken')

/** Fails unless the page says so near this point, wholly in sight, above all else and over no notice. */
export async function assertSaysNotTaken(page: Page, [, y]: Point): Promise<void> {
  const seen = await notTaken(page).evaluate((line) => {
    const { ownerDocument: document } = line
    const own = line.getBoundingClientRect()
    line.style.pointerEvents = 'auto'
    const corners = [own.left + 4, own.right - 4].flatMap((x) =>
      [own.top + 4, own.bottom - 4].map((y) => document.elementFromPoint(x, y) === line),
    )
    line.style.pointerEvents = ''
    const notices = line.parentElement.querySelectorAll(
      '.notice, .toast, .changes, .playing-next, [role=status]',
    )
    const covered = [...notices].filter((notice) => {
      const { left, right, top, bottom, width } = notice.getBoundingClientRect()
      const isShown = width > 1 && notice.textContent !== ''
      return isShown && left < own.right && own.left < right && top < own.bottom && own.top < bottom
    })
    return { isOnTop: !corners.includes(false), covered: covered.length, top: own.top }
  })
  assert.deepEqual([seen.isOnTop, seen.covered], [true, 0])
  assert.ok(Math.abs(seen.top - y) < 150, `the words are at ${seen.top}, and the click at ${y}`)
}
