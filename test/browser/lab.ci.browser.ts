import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { after, before, test } from 'node:test'
import type { Browser, Page } from 'playwright-core'
import { pages } from '../../common/http/pages.ts'
import { raftLessons } from '../../lab/lessons/all.ts'
import { raftCourse } from '../../lab/raft/course.ts'
import { readLink } from '../../lab/run/link.ts'
import { Run } from '../../lab/run/run.ts'
import { RaftNode } from '../../music-raft/raft/node.ts'
import { byId, does, LAB, openLab, openLesson, PLAYS, playLesson } from './lab-page.ts'
import { openBrowser, Tab, type TabOptions } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

const opened = (options?: TabOptions) => openLab(browser, options)

test('lab: a lesson of each protocol can be played with the keyboard alone, in the dark theme', async () => {
  await using tab = await opened({ size: 'laptop', colors: 'dark' })
  for (const play of PLAYS.filter(({ lesson }) =>
    ['cut-off-leader', 'in-doubt'].includes(lesson),
  )) {
    await playLesson(tab.page, play, 'keys')
  }
  await tab.assertSound()
})

/** The playlists as the page shows them, with terms and songs, row by row. */
function playlists(page: Page): Promise<string[]> {
  return page.locator(`${byId('playlists')} tbody tr`).allTextContents()
}

/** Goes to the end of what has happened, and stops time. */
async function toEnd(page: Page): Promise<void> {
  await page.getByLabel('Time shown').focus()
  await page.keyboard.press('End')
}

test('lab: a shared link reproduces the same run wherever it is opened, also outside the browser', async () => {
  await using tab = await opened()
  const play = PLAYS.find(({ lesson }) => lesson === 'lose-no-song')
  assert(play !== undefined)
  await playLesson(tab.page, play, 'mouse')
  await tab.page.locator(byId('share')).click()
  const link = tab.page.url()
  await toEnd(tab.page)

  await using other = await Tab.open(browser, link)
  await toEnd(other.page)
  const shown = await playlists(other.page)

  const lesson = raftLessons.find(({ id }) => id === play.lesson)
  assert(lesson !== undefined)
  const course = raftCourse(RaftNode, {})
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5']
  const run = readLink(link.split('#')[1] ?? '', nodes, course.requestCodec)
  assert(run !== null)
  const built = new Run({ lesson, bug: null, actions: run.actions }, course.protocol(lesson, null))
  built.advanceTo(run.until)
  const expected = nodes.map((name) => {
    const log = built.world.recording.moment(name, run.until)?.view.log ?? []
    return `${name.slice(1)}${log.map(({ song, term }) => `${song ?? '★'}${term}`).join('')}`
  })
  assert.deepEqual(shown, expected)
})

test('lab: opening a shared link that is malformed or was made by another version of the lab shows a notice', async () => {
  for (const end of ['00000000/-/9000/5000.crash.n1', 'nonsense/-/x']) {
    await using tab = await Tab.open(browser, `${LAB}#lose-no-song/${end}`)
    await tab.page.getByText('This link is of another version of the lab').waitFor()
    await tab.page.getByRole('heading', { name: 'Kill the leader, lose no song' }).waitFor()
  }
})

test('lab: after rewinding a simulation and acting differently, the user can switch back to the original run', async () => {
  await using tab = await opened()
  await openLesson(tab.page, 'lose-no-song', 'mouse')
  await does(tab.page, { button: 'wish' }, 'mouse')
  await does(tab.page, { until: 1 }, 'mouse')
  await toEnd(tab.page)
  const first = await playlists(tab.page)
  await tab.page.keyboard.press('Home')
  await does(tab.page, { node: 'n1', hand: 'crash' }, 'mouse')
  assert.notDeepEqual(await playlists(tab.page), first)
  await tab.page.getByRole('button', { name: 'the other run' }).click()
  await toEnd(tab.page)
  assert.deepEqual(await playlists(tab.page), first)
})

test('lab: with a Raft safety rule disabled, the counterexample search finds and replays actions that violate an invariant', async () => {
  await using tab = await opened()
  await openLesson(tab.page, 'free-raft', 'mouse')
  await tab.page.locator(byId('rule')).selectOption('O4-minority-elects')
  await tab.page.locator(byId('search')).click()
  await tab.page.getByText(/clicks are enough. Watch./).waitFor()
  await toEnd(tab.page)
  await tab.page.locator('.lamp.out').waitFor()
  await tab.assertSound()
})

test('lab: a lesson’s cost table shows the numbers of messages and forced writes in the simulated run', async () => {
  await using tab = await opened()
  await openLesson(tab.page, 'three-coordinators', 'mouse')
  await does(tab.page, { button: 'wish' }, 'mouse')
  await tab.page.locator(byId('bill')).getByText('16').waitFor()
  const rows = await tab.page.locator(`${byId('bill')} tbody tr`).allTextContents()
  assert.deepEqual(rows, ['Messages1612', 'Messages in a row64', 'Forced writes97'])
})

test('lab: the page works under the content security policy of the processes that serve it', async (t) => {
  const serve = pages('raft')
  const server = createServer((request, response) => {
    serve(request, response, ({ code }) => response.writeHead(404).end(code))
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.after(() => server.close())
  const { port } = server.address() as AddressInfo
  await using tab = await Tab.open(browser, `http://127.0.0.1:${port}/lab`)
  for (const play of PLAYS.slice(0, 1)) await playLesson(tab.page, play, 'mouse')
  await tab.assertSound()
})

test('lab: a lesson opened by URL runs even if the first animation frame’s timestamp predates the page’s script', async () => {
  await using tab = await openLab(browser)
  // Like Chromium, this dates the first frame to before the script of the page, but always.
  await tab.page.addInitScript(`{
    const request = requestAnimationFrame
    window.requestAnimationFrame = (draw) => request((now) => draw(now - 500))
  }`)
  await tab.page.goto(`${LAB}#elect`)
  await tab.page.reload()
  await tab.page.locator(byId('node-n4')).click()
  await tab.page.locator(byId('learned')).waitFor()
})
