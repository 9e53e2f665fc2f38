import assert from 'node:assert/strict'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { Tab, type TabOptions } from './tab.ts'

/** The page as a file, opened without a server. */
export const LAB = pathToFileURL(join(import.meta.dirname, '../../web/lab/lab.html')).href

export const byId = (id: string) => `[data-testid=${id}]`

/** One thing that a viewer does. */
export type Click =
  /** A sleeping node wakes up. For a running node, the menu opens and `hand` is chosen in it. */
  | { readonly node: string; readonly hand?: string }
  | { readonly line: string }
  /** A button of the page, by its test id. */
  | { readonly button: string }
  /** Waits until time stops by itself. */
  | { readonly until: 'stopped' }
  /** Waits until this many steps of the lesson are done. */
  | { readonly until: number }

export interface Play {
  readonly lesson: string
  readonly clicks: readonly Click[]
  /** The index in `clicks` of the click without which the goal is not reached. */
  readonly decisive: number
  /** The clicks with a rule switched off, and the lamp of the invariant that they violate. */
  readonly broken?: { readonly clicks: readonly Click[]; readonly lamp: string }
}

const out: readonly Click[] = [
  { node: 'n1', hand: 'timeout' },
  { node: 'n2', hand: 'timeout' },
  { button: 'play' },
]

/** Lets time pass until it stops at the end of the next step. */
const onToStop: readonly Click[] = [{ button: 'play' }, { until: 'stopped' }]

const stepByStep: readonly Click[] = [
  { button: 'wish' },
  { until: 'stopped' },
  ...onToStop,
  ...onToStop,
  { button: 'play' },
]

const eight: readonly Click[] = [
  ...onToStop,
  { node: 'n1', hand: 'crash' },
  { until: 'stopped' },
  { node: 'n5' },
  { node: 'n5', hand: 'timeout' },
  ...onToStop,
  { button: 'play' },
]

const no: readonly Click[] = [{ node: 'n2', hand: 'fill' }, { until: 1 }, { button: 'wish' }]

/** The clicks that reach the goal of each lesson. */
export const PLAYS: readonly Play[] = [
  { lesson: 'elect', clicks: [{ node: 'n4' }], decisive: 0 },
  { lesson: 'one-write', clicks: stepByStep, decisive: 0 },
  {
    lesson: 'lose-no-song',
    clicks: [{ button: 'wish' }, { until: 1 }, { node: 'n1', hand: 'crash' }],
    decisive: 2,
  },
  {
    lesson: 'split-vote',
    clicks: out,
    decisive: 1,
    broken: { clicks: out, lamp: 'oneLeader' },
  },
  {
    lesson: 'cut-off-leader',
    clicks: [
      { node: 'n1', hand: 'cut' },
      { until: 'stopped' },
      { node: 'n1', hand: 'add' },
      { button: 'play' },
    ],
    decisive: 2,
    broken: {
      clicks: [
        { line: 'n1-n3' },
        { line: 'n1-n4' },
        { line: 'n1-n5' },
        { until: 'stopped' },
        { button: 'wish' },
        ...onToStop,
        { node: 'n2', hand: 'crash' },
        { button: 'play' },
      ],
      lamp: 'kept',
    },
  },
  {
    lesson: 'throw-away',
    clicks: [{ node: 'n1', hand: 'join' }, { until: 'stopped' }, ...onToStop, { button: 'play' }],
    decisive: 0,
  },
  { lesson: 'figure-8', clicks: eight, decisive: 5, broken: { clicks: eight, lamp: 'kept' } },
  { lesson: 'figure-8-commit', clicks: eight, decisive: 5 },
  { lesson: 'all-say-yes', clicks: stepByStep, decisive: 0 },
  { lesson: 'one-no', clicks: no, decisive: 0, broken: { clicks: no, lamp: 'oneNo' } },
  {
    lesson: 'in-doubt',
    clicks: [
      { button: 'wish' },
      { until: 'stopped' },
      { node: 'c', hand: 'crash' },
      { until: 2 },
      { button: 'play' },
      { until: 3 },
      { node: 'c' },
    ],
    decisive: 2,
    broken: {
      clicks: [
        { button: 'wish' },
        { until: 'stopped' },
        { line: 'c-n2' },
        { line: 'c-n3' },
        { button: 'play' },
      ],
      lamp: 'allOrNone',
    },
  },
  {
    lesson: 'three-coordinators',
    clicks: [
      { button: 'wish' },
      { until: 1 },
      { button: 'wish' },
      { until: 'stopped' },
      { node: 'c1', hand: 'crash' },
      { button: 'play' },
    ],
    decisive: 4,
    broken: {
      clicks: [
        { button: 'wish' },
        { until: 'stopped' },
        { line: 'c1-n2' },
        { line: 'c1-n3' },
        { node: 'c1', hand: 'crash' },
        { button: 'play' },
      ],
      lamp: 'allOrNone',
    },
  },
]

/** How the viewer clicks. */
export type Hands = 'mouse' | 'touch' | 'keys'

async function press(page: Page, id: string, hands: Hands): Promise<void> {
  const target = page.locator(byId(id))
  if (hands === 'keys') {
    await target.focus()
    await page.keyboard.press('Enter')
  } else if (hands === 'touch') {
    await target.tap()
  } else {
    await target.click()
  }
}

export async function does(page: Page, click: Click, hands: Hands): Promise<void> {
  if ('node' in click) {
    await press(page, `node-${click.node}`, hands)
    if (click.hand !== undefined) await press(page, `do-${click.hand}`, hands)
  } else if ('line' in click) {
    await press(page, `line-${click.line}`, hands)
  } else if ('button' in click) {
    await press(page, click.button, hands)
  } else if (click.until === 'stopped') {
    await page.locator(`${byId('play')}[aria-label=Play]`).waitFor()
  } else {
    await page.waitForFunction(stepsDone(click.until))
  }
}

/** A script that says whether so many steps of the lesson are done. */
export const stepsDone = (steps: number) =>
  `Number(document.querySelector('${byId('lesson')}').dataset.done) >= ${steps}`

/** Chooses a lesson in the menu. */
export async function choose(page: Page, lesson: string, hands: Hands = 'mouse'): Promise<void> {
  await press(page, 'lessons', hands)
  await press(page, `lesson-${lesson}`, hands)
}

export async function openLesson(page: Page, lesson: string, hands: Hands): Promise<void> {
  await choose(page, lesson, hands)
  // No click has to come at a certain moment, so the lesson can run at full speed.
  await page.getByLabel('Speed').selectOption('real')
  // The keys belong to the page again when the list has lost the focus.
  await page.getByLabel('Speed').blur()
}

/** After the last click, the goal may take 30 s of the lesson's time. `speed` is the lowest at which that time passes. */
export async function playToGoal(page: Page, play: Play, hands: Hands, speed = 1): Promise<void> {
  await openLesson(page, play.lesson, hands)
  for (const click of play.clicks) await does(page, click, hands)
  await page.locator(byId('learned')).waitFor({ timeout: 30_000 / speed })
}

/** Plays a lesson to its goal, and then the same with its rule switched off. */
export async function playLesson(page: Page, play: Play, hands: Hands): Promise<void> {
  await playToGoal(page, play, hands)
  const dark = page.locator('.lamp.out')
  assert.equal(await dark.count(), 0, `${play.lesson}: every promise holds`)
  if (play.broken === undefined) return
  await press(page, 'without', hands)
  for (const click of play.broken.clicks) await does(page, click, hands)
  await page.locator(byId('learned')).waitFor()
  await page.locator(`${byId(`lamp-${play.broken.lamp}`)}.out`).waitFor()
}

/** Opens the page from its file, without a server. */
export async function openLab(browser: Browser, options: TabOptions = {}): Promise<Tab> {
  const tab = await Tab.open(browser, LAB, options)
  await tab.page.context().setOffline(true)
  return tab
}
