import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { eventually } from '../support/child.ts'
import { FOCUSED, MOVING, SIDEWAYS } from './in-page.ts'
import { Tab } from './tab.ts'

/** A page, and a way to give work to its cluster. */
export interface Looked {
  readonly browser: Browser
  readonly url: string
  /** Makes one change. The cluster may refuse it. */
  change(index: number): Promise<void>
}

const LOOKS = [
  { size: 'desktop', colors: 'light' },
  { size: 'desktop', colors: 'dark' },
  { size: 'phone', colors: 'light' },
  { size: 'phone', colors: 'dark' },
] as const

/** Smaller layout shifts are harmless, such as a bar that is drawn again. Browsers call 0.1 poor. */
const FIDGET = 0.0001

const LIVE = '[data-testid=connection][data-state=live]'

async function opened(looked: Looked, options: Parameters<typeof Tab.open>[2]): Promise<Tab> {
  const tab = await Tab.open(looked.browser, `${looked.url}/`, options)
  tab.expect(/status of 409/)
  await tab.page.locator(LIVE).waitFor()
  return tab
}

/** Makes one change after the other until `run` has ended. Fails if there were fewer than `least`. */
async function atWork(looked: Looked, least: number, run: () => Promise<void>): Promise<void> {
  let [done, over] = [0, false]
  const working = (async () => {
    for (; !over || done < least; done += 1) await looked.change(done)
  })()
  await eventually('changes are made', (see) => see(done) >= least / 2)
  await run()
  over = true
  await working
}

/** The tests that both pages must pass. Their titles begin with `name`. */
export function testLooks(name: string, looked: () => Looked): void {
  for (const look of LOOKS) {
    test(`${name}: no serious axe violation and no overflow: ${look.colors}, ${look.size}`, async () => {
      await using tab = await opened(looked(), look)
      for (const each of await panels(tab)) {
        await each.show()
        await tab.assertAccessible(`${each.name}, ${look.colors}, ${look.size}`)
        assert.equal(await tab.page.evaluate(SIDEWAYS), 0, `${each.name} scrolls sideways`)
      }
      await tab.assertSound()
    })
  }

  test(`${name}: the layout does not shift while live events stream in`, async () => {
    await using tab = await opened(looked(), {})
    for (const each of await panels(tab)) {
      await each.show()
      await atWork(looked(), 10, async () => undefined) // the first contents may still move while they appear
      const since = await tab.now()
      await atWork(looked(), 60, async () => undefined)
      const shifts = await tab.shifts(since)
      assert.deepEqual(
        shifts.filter(({ value }) => value > FIDGET),
        [],
        each.name,
      )
    }
    await tab.assertSound()
  })

  test(`${name}: nothing is animated with prefers-reduced-motion`, async () => {
    await using tab = await opened(looked(), { reducedMotion: true })
    for (const each of await panels(tab)) {
      await each.show()
      await atWork(looked(), 10, async () => {
        assert.deepEqual(await tab.page.evaluate(MOVING), [], each.name)
      })
    }
  })

  test(`${name}: the Tab key moves through the page’s controls with a visible focus indicator, and is never trapped`, async (t) => {
    await using tab = await opened(looked(), {})
    await goesThrough(t, tab)
  })
}

interface Panel {
  readonly name: string
  show(): Promise<void>
}

/** Does this for each tab of the page, or once if it has no tabs. */
async function panels(tab: Tab): Promise<readonly Panel[]> {
  const names = await tab.page.getByRole('tab').allTextContents()
  if (names.length === 0) return [{ name: 'the page', show: async () => undefined }]
  return names.map((name, at) => ({
    name,
    show: () => tab.page.getByRole('tab').nth(at).click(),
  }))
}

async function goesThrough(t: TestContext, tab: Tab): Promise<void> {
  const reached: string[] = []
  for (let presses = 0; presses < 400; presses += 1) {
    await tab.page.keyboard.press('Tab')
    const focused = (await tab.page.evaluate(FOCUSED)) as { what: string; shown: boolean } | null
    if (focused === null) break
    assert.ok(focused.shown, `it cannot be seen that ${focused.what} has the focus`)
    reached.push(focused.what)
  }
  assert.ok(reached.length < 400, `no way out: ${reached.slice(-10).join(', ')}`)
  assert.ok(reached.length > 5, `only ${reached.join(', ')}`)
  t.diagnostic(`${reached.length} stops`)
}
