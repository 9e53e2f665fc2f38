import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { gunzipSync, gzipSync } from 'node:zlib'
import type { Browser, Page } from 'playwright-core'
import { SIDEWAYS } from './in-page.ts'
import { byId, choose, does, LAB, openLab } from './lab-page.ts'
import { openBrowser, Tab } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

/** A build whose cores do something else replays a recording only up to there. */
const END = /The recording ends here|this version of the program does not do/

const sample = (name: string) =>
  readFileSync(join(import.meta.dirname, '../../../samples', `${name}.recording`))

async function give(page: Page, buffer: Buffer): Promise<void> {
  const file = { name: 'any.recording', mimeType: 'application/gzip', buffer }
  await page.locator(byId('recording')).setInputFiles(file)
}

async function isOpen(page: Page): Promise<void> {
  await page.getByRole('heading', { name: 'Recording of' }).waitFor()
}

/** Moves the slider so far, from 0 for the beginning to 1 for the end. */
async function goTo(page: Page, part: number): Promise<void> {
  const slider = page.getByLabel('Time shown')
  await slider.fill(String(Math.floor(Number(await slider.getAttribute('max')) * part)))
}

for (const [name, hand, button] of [
  ['leader-killed', 'n1', 'Add song'],
  ['in-doubt', 'n1', 'The coordinator does not answer'],
] as const) {
  test(`lab: the recorded cluster run ${name} replays without a server, and the user can crash a node midway`, async () => {
    await using tab = await openLab(browser, { size: 'laptop' })
    const { page } = tab
    await give(page, sample(name))
    await isOpen(page)
    await goTo(page, 1)
    await page.getByText(END).first().waitFor()
    assert.equal(await page.locator('.lamp.out').count(), 0, 'every promise holds')
    await goTo(page, 0.6)
    await page.locator(byId('wish'), { hasText: button }).waitFor()
    assert.equal(await page.evaluate(SIDEWAYS), 0, 'nothing beyond the edge')
    await tab.assertAccessible(name)
    await does(page, { node: hand, hand: 'crash' }, 'mouse')
    await page.getByText('You turned').first().waitFor()
    await tab.assertSound()
  })
}

test('lab: the message about a bad file goes when a good recording opens', async () => {
  await using tab = await openLab(browser)
  const { page } = tab
  const message = page.getByText('This file is no recording')
  await give(page, gzipSync('{"any":"json"}'))
  await message.waitFor()
  await give(page, sample('in-doubt'))
  await isOpen(page)
  assert.equal(await message.count(), 0)
})

test('lab: an invalid or damaged recording file gets a clear error, and HTML inside a recording is shown as plain text', async () => {
  await using tab = await openLab(browser)
  const { page } = tab
  const text = gunzipSync(sample('leader-killed')).toString()
  const heads = text.replaceAll('"restart":', '"other":')
  for (const [file, sentence] of [
    [Buffer.from('a song'), 'no recording, or it is damaged'],
    [gzipSync('{"any":"json"}'), 'This file is no recording'],
    [gzipSync('{"recording":2}'), 'newer version'],
    [gzipSync('{"recording":1,"savedAt":1}'), 'No node has recorded anything'],
    [sample('in-doubt').subarray(0, 3000), 'ends early'],
    [sample('in-doubt').subarray(0, -1), 'ends early'],
    [sample('in-doubt').fill(0xff, 3000, 3010), 'damaged'],
    [Buffer.concat([sample('in-doubt').subarray(0, -8), Buffer.alloc(8)]), 'damaged'],
    [gzipSync(heads), 'This recording is damaged'],
  ] as const) {
    await give(page, file)
    await page.getByText(sentence).waitFor()
    await page.reload()
  }
  await give(page, gzipSync(text.replaceAll('Quorum', '<i>a</i>')))
  await isOpen(page)
  await goTo(page, 1)
  await page.getByText('<i>a</i>').first().waitFor()
  await tab.assertSound()
})

const chapter = (page: Page, name: string | RegExp) =>
  page.locator(byId('chapters')).getByRole('button', { name })
const shows = (page: Page, id: string, text: string | RegExp) =>
  page.locator(byId(id), { hasText: text }).waitFor()

test('lab: clicking a chapter, a timeline mark, a log line or “next event” seeks to its time', async () => {
  await using tab = await openLab(browser, { size: 'laptop' })
  const { page } = tab
  await give(page, gunzipSync(sample('leader-killed')))
  await page.locator(byId('step')).click()
  await shows(page, 'caption', /Node 3 stopped|calls song Quorum at index 4 committed/)
  await chapter(page, 'wins term 2').click()
  await shows(page, 'node-n4', 'Candidate')
  await page.locator(byId('story')).getByText('took song Heartbeat').click()
  await shows(page, 'caption', 'took song Heartbeat')
  await page.getByRole('button', { name: 'Go to: Node 3 stops' }).click()
  await shows(page, 'node-n3', 'Off')
  await tab.assertSound()
})

test('lab: crashing a node during the replay of a recorded run forks a simulation, which others can reproduce from a link and the recording', async () => {
  await using tab = await openLab(browser, { size: 'laptop' })
  const { page } = tab
  await give(page, sample('leader-killed'))
  await chapter(page, 'Song Quorum').click()
  await shows(page, 'run-kind', 'Real run')
  await does(page, { node: 'n1', hand: 'crash' }, 'mouse')
  await shows(page, 'run-kind', 'Simulated run')
  await page.locator(byId('share')).click()
  const [{ hash }, clock] = [new URL(page.url()), await page.locator('.clock').innerText()]
  await page.getByRole('button', { name: 'the real run' }).click()
  await shows(page, 'run-kind', 'Real run')

  await using other = await Tab.open(browser, `${LAB}${hash}`)
  await shows(other.page, 'file-request', 'This link needs its recording')
  await give(other.page, sample('in-doubt'))
  await other.page.getByText('The link is for another recording').waitFor()
  await give(other.page, sample('leader-killed'))
  await shows(other.page, 'caption', 'You turned node 1 off')
  await shows(other.page, 'run-kind', 'Simulated run')
  assert.equal(await other.page.locator('.clock').innerText(), clock)

  await other.page.goto(`${LAB}${hash.replace(/\/\w+\//, '/other/')}`)
  await other.page.getByText('Here is the real run').waitFor()
  assert.equal(await other.page.locator('.clock').innerText(), clock)
})

test('lab: seeking to the end of a recording scrolls its chapter list to the end', async () => {
  await using tab = await openLab(browser)
  await tab.page.setViewportSize({ width: 1280, height: 400 })
  await give(tab.page, sample('leader-killed'))
  await isOpen(tab.page)
  await goTo(tab.page, 1)
  const list = `document.querySelector('${byId('chapters')}')`
  await tab.until(
    'its end is seen',
    `${list}.scrollHeight - ${list}.scrollTop < ${list}.clientHeight + 2`,
  )
})

test('lab: the replay of an in-doubt transaction shows the prepare record on a participant’s disk, and the picture’s full filename', async () => {
  await using tab = await openLab(browser, { size: 'laptop' })
  const text = gunzipSync(sample('in-doubt')).toString()
  await give(tab.page, Buffer.from(text.replaceAll('boat.png', 'Holiday_IMG_2041.png')))
  await chapter(tab.page, 'in doubt about T2').click()
  await shows(tab.page, 'shelf-key', 'A: Holiday_IMG_2041.png')
  await shows(tab.page, 'shelf-n1', 'T2 prepare')
})

test('lab: a recorded run shows wall-clock times, and the browser’s Back button revisits earlier lessons and recordings', async () => {
  await using tab = await openLab(browser, { size: 'laptop' })
  const { page } = tab
  const title = () => page.locator(byId('lesson')).getByRole('heading').first().innerText()
  const titles = [await title()]
  for (const lesson of ['split-vote', 'in-doubt']) {
    await choose(page, lesson, 'mouse')
    titles.push(await title())
  }
  const text = gunzipSync(sample('in-doubt')).toString()
  await give(page, Buffer.from(text))
  await isOpen(page)
  titles.push(await title())
  const starts = [...text.matchAll(/"part":"coordinator".*"wallTime":(\d+)/g)]
  const restart = new Date(Number(starts.at(-1)?.[1])).toISOString().slice(11, 19)
  await chapter(page, new RegExp(`^${restart}\\.\\d The coordinator starts again`)).waitFor()
  await chapter(page, new RegExp(`The coordinator stops between \\S+ and ${restart}`)).waitFor()
  await give(page, sample('leader-killed'))
  await chapter(page, 'Election').first().waitFor()
  titles.push(await title())
  await choose(page, 'figure-8', 'mouse')
  assert.equal(new Set(titles.slice(0, 4)).size, 4)
  for (const name of titles.toReversed()) {
    await page.goBack()
    await page.getByRole('heading', { name }).waitFor()
  }
  await page.goForward()
  await page.getByRole('heading', { name: titles[1] ?? '' }).waitFor()
  await tab.assertSound()
})
