import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { NO_ELECTIONS, type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { SIDEWAYS } from './in-page.ts'
import { RaftPage } from './raft-page.ts'
import { openBrowser } from './tab.ts'

let browser: Browser
let cluster: RaftCluster
let leader: Node

before(async () => {
  ;[browser, cluster] = await Promise.all([
    openBrowser(),
    RaftCluster.start({ size: 3, env: NO_ELECTIONS }),
  ])
  leader = await cluster.leader()
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

const TITLES = [
  '<script>alert(1)</script>',
  '"><img src=x onerror=alert(1)>',
  `${'é'.repeat(255)}ab`, // 512 bytes
  'W'.repeat(512),
  '\u202eesrever',
  'أغنية جميلة',
  '👩‍👩‍👧‍👦🏳️‍🌈',
  '  spaces  within  ',
]

test('queue page: titles with markup, 512 bytes, right-to-left letters or emoji are shown as plain text', async () => {
  await using raft = await RaftPage.open(browser, leader)
  await raft.show('Queue')
  raft.page.on('dialog', (dialog) => raft.tab.problems.push(`an alert: ${dialog.message()}`))
  const idOf = (at: number) => `<b>${at}</b>"'`
  for (const [at, title] of TITLES.entries()) await raft.add({ id: idOf(at), title, artist: title })
  for (const [at, title] of TITLES.entries()) {
    const track = raft.track(idOf(at))
    await track.waitFor()
    await eventually('its title is shown', async (see) => {
      const text = see(await track.textContent()) ?? ''
      return text.includes(title.trim())
    })
  }
  assert.equal((await leader.ids()).length, TITLES.length)
  assert.equal(await raft.page.evaluate(SIDEWAYS), 0, 'a long title makes the page wider')
  assert.equal(
    await raft.page.evaluate('document.querySelectorAll("img[src=x], main script, main b").length'),
    0,
  )
  await raft.tab.assertSound()
})

test('queue page: a long queue shows its first tracks, a click shows more, and the search finds the last one', async () => {
  const ids = Array.from({ length: 1200 }, (_, at) => `t${at}`).values()
  const addSome = async () => {
    for (const id of ids) await leader.add(id, { sent: { 'x-answer': 'brief' } })
  }
  await Promise.all(Array.from({ length: 64 }, addSome))
  await using raft = await RaftPage.open(browser, leader)
  const { page } = raft
  const shown = (count: number) =>
    eventually(`${count} are shown`, async (see) => see(await raft.queue()).length === count)
  await raft.show('Queue')
  await shown(100)
  await page.getByRole('button', { name: 'Show more' }).click()
  await shown(200)
  await page.getByRole('searchbox', { name: 'Search the queue' }).fill('t1199')
  await shown(1)
  await raft.track('t1199').waitFor()
  await raft.tab.assertSound()
})
