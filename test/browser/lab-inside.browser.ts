import assert from 'node:assert/strict'
import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import type { Browser, Locator, Page } from 'playwright-core'
import { SIDEWAYS } from './in-page.ts'
import { byId, choose, does, LAB, openLab, openLesson, PLAYS, playToGoal } from './lab-page.ts'
import { openBrowser } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

const SAMPLE = join(import.meta.dirname, '../../../samples/leader-killed.recording')

async function boxOf(target: Locator) {
  const box = (await target.boundingBox()) ?? assert.fail('it is not shown')
  return { top: box.y, bottom: box.y + box.height, left: box.x, right: box.x + box.width }
}

async function play(page: Page): Promise<void> {
  await does(page, { button: 'play' }, 'mouse')
  await does(page, { until: 'stopped' }, 'mouse')
}

for (const size of ['small', 'phone'] as const) {
  test(`lab: in Figure 8, the menus show the state and the comparisons, whole and accessibly: ${size}`, async () => {
    await using tab = await openLab(browser, { size, reducedMotion: true })
    const { page } = tab
    const assertMenu = async (id: string, words: RegExp) => {
      await page.locator(byId(id)).click()
      const menu = page.getByRole('dialog')
      assert.match(await menu.innerText(), words)
      const { top, bottom } = await boxOf(menu)
      assert.ok(top >= 0 && bottom <= (page.viewportSize()?.height ?? 0), `${top} to ${bottom}`)
      await tab.assertAccessible(id)
    }
    await openLesson(page, 'figure-8', 'mouse')
    await play(page)
    const row = page.locator(`${byId('playlists')} tbody tr`).nth(2)
    const cell = row.locator('td').nth(1)
    const mark = await boxOf(cell.getByRole('img', { name: 'matchIndex 2' }))
    const box = await boxOf(cell.locator('.cell'))
    assert.ok(mark.top >= box.top && mark.bottom <= box.bottom, 'the mark is inside its box')
    const aside = page.locator(byId('aside'))
    await aside.locator('summary').click()
    assert.match(await aside.innerText(), /commitIndex is not on disk.*pipelining/s)
    await aside.locator('summary').click()
    await assertMenu(
      'node-n1',
      /Not committed: on 3 of 5.*On disk.*votedFor.*In memory.*matchIndex/s,
    )
    assert.equal(
      (await page.locator('main').innerText()).match(/Not committed: on 3 of 5/g)?.length,
      1,
    )
    await page.locator(byId('do-crash')).click()
    await cell.getByRole('img').waitFor({ state: 'detached' })
    await assertMenu('disk-n5', /2: song C, term 3.*In memory.*nothing/s)
    await page.locator(byId('do-start')).click()
    await does(page, { node: 'n5', hand: 'timeout' }, 'mouse')
    await play(page)
    await assertMenu('node-n2', /Granted: its last term 3 is higher than my 2/)
    await tab.assertSound()
  })
}

test('lab: the menu of a message has its RPC, its fields and the faults', async () => {
  await using tab = await openLab(browser)
  const { page } = tab
  await openLesson(page, 'one-write', 'mouse')
  await does(page, { button: 'wish' }, 'mouse')
  await does(page, { until: 'stopped' }, 'mouse')
  await page
    .getByRole('button', { name: /^Take song A/ })
    .last()
    .click()
  const menu = page.getByRole('dialog', { name: 'Take song A (AppendEntries)' })
  assert.match(
    await menu.innerText(),
    /prevLogIndex\s+1.*prevLogTerm\s+1.*2: song A, term 1.*leaderCommit\s+1/s,
  )
  await menu.getByRole('button', { name: 'Make it disappear' }).click()
  await page.locator(byId('story')).getByText('You made a message disappear.').waitFor()
})

test('lab: on a phone, the step, the nodes and the disks of each lesson are on one screen', async () => {
  await using tab = await openLab(browser, { size: 'phone' })
  const { page } = tab
  for (const { lesson } of PLAYS) {
    await choose(page, lesson, 'touch')
    const disks = await boxOf(
      page.locator(`${byId('playlists')}, ${byId('bill')}, ${byId('shelves')}`).last(),
    )
    assert.ok(disks.bottom <= (await boxOf(page.locator('.time'))).top, lesson)
    assert.ok((await boxOf(page.locator('.step'))).top > 0, lesson)
  }
})

test('lab: after the lesson with the longest explanation, “What happened” still has room on a laptop', async () => {
  await using tab = await openLab(browser, { size: 'small' })
  const eight = PLAYS.find(({ lesson }) => lesson === 'figure-8') ?? assert.fail()
  await playToGoal(tab.page, eight, 'mouse')
  const { top, bottom } = await boxOf(tab.page.locator(byId('story')))
  assert.ok(Math.min(bottom, 720) - top > 200, `${top} to ${bottom}`)
})

test('lab: in the lecture view a candidate shows its term, and its votes on a label of their own', async () => {
  await using tab = await openLab(browser, { size: 'small' })
  const { page } = tab
  await page.locator(byId('lecture')).click()
  await openLesson(page, 'split-vote', 'mouse')
  for (const node of ['n1', 'n2']) await does(page, { node, hand: 'timeout' }, 'mouse')
  await page.locator(byId('play')).click()
  const node = page.locator(byId('node-n1'))
  await node.getByText('2 of 5 votes').waitFor()
  await page.locator(byId('play')).click()
  await node.getByText('Term 1').waitFor()
  const [text, label] = [
    await boxOf(node.locator('.vote text')),
    await boxOf(node.locator('.vote rect')),
  ]
  assert.ok(text.left >= label.left && text.right <= label.right)
})

test('lab: a replay writes out the titles of its songs, and can be shown as a diagram', async () => {
  await using tab = await openLab(browser)
  const { page } = tab
  await page.locator(byId('recording')).setInputFiles(SAMPLE)
  await page
    .getByRole('button', { name: /Node 3 starts again/ })
    .first()
    .click()
  assert.match(await page.locator(byId('titles')).innerText(), /2 cluster\s+3 Heartbeat\s+4 Quorum/)
  await page.locator(byId('show-diagram')).click()
  await page.locator(byId('diagram')).getByText('wins: leader of term 2').first().waitFor()
})

test('lab: without a network, a phone shows the run as a diagram and saves it as SVG', async () => {
  assert.ok((await stat(fileURLToPath(LAB))).size < 1_000_000, 'the lab is one small file')
  await using tab = await openLab(browser, { size: 'phone' })
  const { page } = tab
  await playToGoal(
    page,
    PLAYS.find(({ lesson }) => lesson === 'all-say-yes') ?? assert.fail(),
    'touch',
  )
  await page.locator(byId('show-diagram')).tap()
  await tab.assertAccessible('the diagram')
  assert.equal(await page.evaluate(SIDEWAYS), 0)
  const heads = await boxOf(page.locator('.sequence-heads'))
  assert.ok(heads.right <= (page.viewportSize()?.width ?? 0), 'all lanes are in sight')
  const saved = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Save as SVG' }).tap()
  const download = await saved
  assert.equal(download.suggestedFilename(), 'all-say-yes.svg')
  assert.match(await readFile(await download.path(), 'utf8'), /<svg.*VoteRequest.*GlobalCommit/s)
  await tab.assertSound()
})

for (const size of ['desktop', 'phone'] as const) {
  test(`lab: a passing heartbeat does not take the click on a line that the lesson asks for, ${size}`, async () => {
    await using tab = await openLab(browser, { size })
    const { page } = tab
    await page.clock.install({ time: 0 })
    await page.reload()
    const play = PLAYS.find(({ lesson }) => lesson === 'cut-off-leader')
    assert.ok(play !== undefined)
    await playToGoal(page, play, 'mouse')
    // The lesson keeps playing, but gets a frame only when the test gives it one.
    await page.clock.pauseAt(3_600_000)
    await does(page, { button: 'without' }, 'mouse')
    const line = page.locator(byId('line-n1-n5'))
    const heartbeat = page.getByRole('button', { name: /^I am still here/ })
    const box = await line.boundingBox()
    assert.ok(box !== null)
    const middle = { x: box.x + box.width / 2, y: box.y + box.height / 2 }
    const isCovered = () =>
      heartbeat.evaluateAll(
        (all, { x, y }) =>
          all
            .map((each) => each.getBoundingClientRect())
            .some(
              ({ left, top, width }) =>
                Math.hypot(left + width / 2 - x, top + width / 2 - y) < width / 3,
            ),
        middle,
      )
    await page.getByLabel('Speed').selectOption('normal')
    for (let frames = 0; !(await isCovered()); frames += 1) {
      assert.ok(frames < 500, 'no heartbeat passes the middle of the line')
      await page.clock.runFor(16)
    }
    if (size === 'phone') await page.touchscreen.tap(middle.x, middle.y)
    else await page.mouse.click(middle.x, middle.y)
    await line.and(page.locator('.cut')).or(page.getByRole('dialog')).waitFor()
    assert.equal(await page.getByRole('dialog').count(), 0, 'the click opened a menu')
    // While time stands still, a message can be read in this step too.
    await does(page, { button: 'play' }, 'mouse')
    await heartbeat.first().click()
    await page.getByRole('dialog', { name: /^I am still here/ }).waitFor()
  })
}
