import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser, Page } from 'playwright-core'
import { LONG_TIMEOUTS, RaftCluster } from '../../music-raft/test/cluster.ts'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { does, openLab, openLesson } from './lab-page.ts'
import { PATIENT, PicturesPage } from './pictures-page.ts'
import { RaftPage } from './raft-page.ts'
import { openBrowser } from './tab.ts'
import { translate, translatedText } from './translator.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})
after(() => browser.close())

const NAMES = /Yellow|Night Tram|sunny|AddTrack|AppendEntries|RequestVote|VoteRequest|GlobalCommit/

async function assertOnlyNamesStay(page: Page): Promise<void> {
  const text = await translatedText(page)
  assert.ok(text.length > 200, text)
  assert.deepEqual(
    text.split('\n').filter((line) => NAMES.test(line)),
    [],
  )
}

test('a translated music page names the new leader and the new song, and leaves names as they are', async (t) => {
  const cluster = await RaftCluster.start({ size: 3, env: LONG_TIMEOUTS })
  t.after(() => cluster.stop())
  const leader = await cluster.leader()
  const [shown] = cluster.followers(leader)
  assert.ok(shown !== undefined)
  await using raft = await RaftPage.open(browser, shown)
  const { page } = raft
  await translate(page, 'replace')
  const banner = page.getByRole('region', { name: 'Leader' })
  await banner.locator('font').getByText(`${leader.id}`).first().waitFor()
  await leader.child.end('SIGKILL')
  const next = await cluster.leader()
  await banner.getByText(`Node ${next.id} leads`).waitFor()
  await assertOnlyNamesStay(page)
  await raft.show('Queue')
  for (const [played, title] of ['Yellow Boat', 'Night Tram'].entries()) {
    await raft.add({ title })
    await raft.track(title).waitFor()
    await assertOnlyNamesStay(page)
    await next.call('queue', 'PlayNext')
    await page.getByTestId('playing').getByText(title).waitFor()
    await page.getByText(`${played + 1} played`).waitFor()
  }
  await raft.show('Cluster')
  await page.getByRole('button', { name: '10 min' }).click()
  await page
    .getByRole('button', { name: /won the election/ })
    .last()
    .press('Enter')
  await page
    .getByRole('dialog')
    .getByText(/steps: as text/)
    .waitFor()
  await assertOnlyNamesStay(page)
  await raft.tab.assertSound()
})

test('a translated picture page counts likes, and leaves names as they are', async (t) => {
  const cluster = await PictureCluster.start({ env: PATIENT })
  t.after(() => cluster.stop())
  await using pictures = await PicturesPage.open(browser, cluster.url)
  const { page } = pictures
  await translate(page, 'replace')
  await pictures.upload('sunny beach.png')
  const tile = pictures.picture('sunny beach.png')
  for (const likes of [1, 2]) {
    await assertOnlyNamesStay(page)
    await tile.getByRole('button', { name: /liked/ }).click()
    await tile.getByTestId('likes').getByText(`${likes}`).waitFor()
  }
  await pictures.transaction().first().locator('svg g[aria-label*=sunny]').first().focus()
  await assertOnlyNamesStay(page)
  await page.getByTitle('Show its swimlane').click()
  await page.getByRole('dialog').waitFor()
  await assertOnlyNamesStay(page)
  await pictures.tab.assertSound()
})

for (const manner of ['replace', 'wrap', 'join'] as const) {
  test(`a translated lab shows no stale text in lessons, menus and diagrams: translator that does “${manner}”`, async () => {
    await using tab = await openLab(browser)
    const { page } = tab
    await translate(page, manner)
    for (const lesson of ['one-write', 'all-say-yes']) {
      await openLesson(page, lesson, 'mouse')
      for (const button of ['wish', 'play']) {
        await does(page, { button }, 'mouse')
        await does(page, { until: 'stopped' }, 'mouse')
        await assertOnlyNamesStay(page)
      }
      for (const opener of [
        page.getByTestId('node-n2'),
        page.getByRole('button', { name: 'Diagram' }),
      ]) {
        await opener.click()
        await assertOnlyNamesStay(page)
        await page.keyboard.press('Escape')
      }
    }
    await tab.assertSound()
  })
}

test('a sentence whose elements the translator reorders goes back to English', async () => {
  await using tab = await openLab(browser)
  const result = await tab.page.evaluate(`(async () => {
    const parent = [...document.querySelectorAll('#app *')].find((each) => each.children.length > 1)
    const before = [...parent.childNodes]
    parent.append(parent.firstElementChild, document.createElement('font'))
    await Promise.resolve()
    return [parent.translate, [...parent.childNodes].every((child, at) => child === before[at])]
  })()`)
  assert.deepEqual(result, [false, true])
})
