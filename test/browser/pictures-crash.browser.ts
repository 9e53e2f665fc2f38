// What the page draws around a crash must not look like a violation of two-phase commit.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { PATIENT, PicturesPage } from './pictures-page.ts'
import { OFFLINE, openBrowser } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})

after(async () => {
  await browser?.close()
})

test('swimlane: a commit that a restarted coordinator read from its disk has stubs for its votes, and phase 2 begins at GlobalCommit', async () => {
  await using cluster = await PictureCluster.start({ env: PATIENT })
  await using earlier = await PicturesPage.open(browser, cluster.url)
  earlier.tab.expect(OFFLINE)
  await earlier.upload('a.png')
  await earlier.ended('upload', 'a.png', 'committed')
  // A participant dies after its yes, so the commit stays unfinished.
  const [victim, slow] = [cluster.participant('grpc-node1'), cluster.participant('grpc-node3')]
  slow.signal('SIGSTOP')
  await earlier.delete('a.png')
  const live = earlier.transaction('[data-operation=delete]')
  await live.locator('.arrow.yes[data-from=grpc-node1]:not(.unheard)').waitFor()
  await victim.end('SIGKILL')
  slow.signal('SIGCONT')
  await live.locator('.arrow.ack[data-from=grpc-node2]').waitFor()
  await cluster.coordinator.end('SIGKILL')
  cluster.coordinator.start()
  victim.start()
  await cluster.ready()

  await using pictures = await PicturesPage.open(browser, cluster.url)
  await pictures.ended('delete', 'a.png', 'committed')
  const card = pictures.transaction('[data-operation=delete]')
  const vote = card.locator('.arrow.yes.unheard[data-from=grpc-node2] .arrow-line')
  const head = await vote.evaluate((line) => line.computedStyleMap().get('marker-end')?.toString())
  assert.equal(head, 'none')
  assert.equal(await card.locator('.mark.began, .mark.commit').count(), 0)
  const border = Number(await card.locator('.bar.commit rect').getAttribute('x'))
  const arrivals = await card
    .locator('.arrow.commit .arrow-line')
    .evaluateAll((lines) => lines.map((line) => Number(line.getAttribute('x2'))))
  assert.ok(Math.abs(border - Math.min(...arrivals)) < 1, `${border}, ${arrivals}`)
})

test('a missing acknowledgement is named, and no sentence claims that the decision was sent again', async () => {
  await using cluster = await PictureCluster.start({ env: PATIENT })
  await using pictures = await PicturesPage.open(browser, cluster.url)
  await pictures.upload('a.png')
  const [victim, slow] = [cluster.participant('grpc-node1'), cluster.participant('grpc-node3')]
  slow.signal('SIGSTOP')
  await pictures.delete('a.png')
  const card = pictures.transaction('[data-operation=delete]')
  await card.locator('.arrow.yes[data-from=grpc-node1]:not(.unheard)').waitFor()
  victim.signal('SIGSTOP')
  slow.signal('SIGCONT')
  await card.getByText(/The coordinator has no acknowledgement from grpc-node1\b/).waitFor()
  assert.doesNotMatch(await card.innerHTML(), /sent again|tries again/)
  victim.signal('SIGCONT')
})
