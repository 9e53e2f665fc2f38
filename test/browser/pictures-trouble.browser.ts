import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { PATIENT, PicturesPage } from './pictures-page.ts'
import { plain } from './png.ts'
import { OFFLINE, openBrowser } from './tab.ts'

let browser: Browser

before(async () => {
  browser = await openBrowser()
})

after(async () => {
  await browser?.close()
})

test('gallery: without a reload, the page shows a participant going down, a delete aborting for lack of its vote, and its return', async () => {
  await using cluster = await PictureCluster.start({ env: { VOTE_TIMEOUT_MS: '1000' } })
  await using pictures = await PicturesPage.open(browser, cluster.url)
  pictures.tab.expect(/status of (409|503)/)
  await cluster.upload('kept.png', plain(1))
  await pictures.picture('kept.png').waitFor()
  const victim = cluster.participant('grpc-node2')
  await victim.end('SIGKILL')
  await pictures.node('grpc-node2', '[data-heard=no]').waitFor()
  await pictures.delete('kept.png')
  const id = await pictures.ended('delete', 'kept.png', 'aborted')
  await pictures
    .transaction(`[data-id="${id}"]`)
    .locator('[data-testid=lane-label][data-node=grpc-node2][data-vote=none]')
    .waitFor()
  victim.start()
  await pictures.node('grpc-node2', '[data-heard=yes]').waitFor()
  await cluster.ready()
  await pictures.delete('kept.png')
  await pictures.ended('delete', 'kept.png', 'committed')
  await pictures.picture('kept.png').waitFor({ state: 'detached' })
  await pictures.tab.assertSound()
})

test('gallery: prepared participants are shown as in doubt until a coordinator restart aborts their transaction', async (t) => {
  await using cluster = await PictureCluster.start({ env: { VOTE_TIMEOUT_MS: '60000' } })
  await using pictures = await PicturesPage.open(browser, cluster.url)
  pictures.tab.expect(OFFLINE)
  await cluster.upload('doubtful.png', plain(1))
  await pictures.picture('doubtful.png').waitFor()
  const silent = cluster.participant('grpc-node3')
  silent.signal('SIGSTOP')
  t.after(() => silent.signal('SIGCONT'))
  await pictures.delete('doubtful.png')
  for (const name of ['grpc-node1', 'grpc-node2']) {
    await pictures.node(name).locator('[data-testid=in-doubt][data-count="1"]').waitFor()
  }
  const voting = pictures.transaction('[data-operation=delete][data-state=voting]')
  await voting.waitFor()
  const id = await voting.getAttribute('data-id')
  assert.equal(
    await pictures.node('grpc-node1').getByTestId('lock').getAttribute('data-transaction'),
    id,
  )
  await cluster.coordinator.end('SIGKILL')
  await pictures.connected('lost')
  await voting.getByText(/^This page has heard no decision\. Last heard in doubt: grpc/).waitFor()
  assert.equal(
    await pictures.page.locator('[data-testid=node][data-heard=yes]').count(),
    0,
    'no node is claimed to be heard',
  )
  silent.signal('SIGCONT')
  cluster.coordinator.start()
  await pictures.connected('live')
  for (const name of ['grpc-node1', 'grpc-node2', 'grpc-node3']) {
    await pictures.node(name).locator('[data-testid=in-doubt][data-count="0"]').waitFor()
  }
  await pictures.picture('doubtful.png').waitFor()
  assert.equal((await cluster.holders('doubtful.png')).length, 3, 'no commit record: abort')
  assert.notEqual(
    await pictures.transaction(`[data-id="${id}"]`).getAttribute('data-state'),
    'committed',
  )
  await pictures.tab.assertSound()
})

test('the page does not show a coordinator that hangs as alive', async (t) => {
  await using cluster = await PictureCluster.start()
  await using pictures = await PicturesPage.open(browser, cluster.url)
  t.after(() => cluster.coordinator.signal('SIGCONT'))
  cluster.coordinator.signal('SIGSTOP')
  await pictures.connected('lost')
  await pictures.page.getByText(/^This page has had no news for \d s$/).waitFor()
  assert.equal(await pictures.page.locator('[data-testid=node][data-heard=yes]').count(), 0)
  cluster.coordinator.signal('SIGCONT')
  await pictures.connected('live')
})

test('gallery: after a coordinator restart, the page says that there have been no transactions since the time of the restart', async () => {
  await using cluster = await PictureCluster.start()
  await cluster.upload('older.png', plain(1))
  await cluster.coordinator.end('SIGTERM')
  cluster.coordinator.start()
  await cluster.ready()
  await using pictures = await PicturesPage.open(browser, cluster.url)
  await pictures.picture('older.png').waitFor()
  await pictures.page.getByText(/^None since the coordinator started at \d\d:\d\d:\d\d\./).waitFor()
})

test('gallery: a page opened after a participant’s restart crosses out only the request that got no answer', async () => {
  await using cluster = await PictureCluster.start({ env: PATIENT })
  await using earlier = await PicturesPage.open(browser, cluster.url)
  earlier.tab.expect(/status of (409|503)/)
  await earlier.upload('kept.png')
  await earlier.ended('upload', 'kept.png', 'committed')
  const victim = cluster.participant('grpc-node3')
  victim.signal('SIGSTOP')
  await earlier.delete('kept.png')
  await earlier.node('grpc-node1').locator('[data-testid=in-doubt][data-count="1"]').waitFor()
  await victim.end('SIGKILL')
  await earlier.ended('delete', 'kept.png', 'aborted')
  victim.start()
  await cluster.ready()
  await using pictures = await PicturesPage.open(browser, cluster.url)
  await pictures.node('grpc-node3', '[data-heard=yes]').waitFor()
  await pictures
    .transaction('[data-operation=delete]')
    .locator('.arrow.request.lost[data-to=grpc-node3]')
    .waitFor()
  const upload = pictures.transaction('[data-operation=upload]')
  await upload.locator('.arrow.ack[data-from=grpc-node3]').waitFor()
  assert.equal(await upload.locator('.arrow.lost[data-to=grpc-node3]').count(), 0)
  await pictures.page.getByRole('button', { name: 'Legend' }).click()
  await pictures.page.getByRole('list', { name: 'Legend' }).getByText(/lost/).waitFor()
})

test('the row of a commit says nothing that a late acknowledgement makes false, and a restart does not hide "Nothing in doubt"', async () => {
  await using cluster = await PictureCluster.start({ env: PATIENT })
  await cluster.upload('late.png', plain(1))
  await using pictures = await PicturesPage.open(browser, cluster.url)
  const [victim, slow] = [cluster.participant('grpc-node1'), cluster.participant('grpc-node3')]
  await pictures.picture('late.png').waitFor()
  slow.signal('SIGSTOP')
  await pictures.delete('late.png')
  const card = pictures.transaction('[data-operation=delete]')
  await card.locator('.arrow.yes[data-from=grpc-node1]:not(.unheard)').waitFor()
  await victim.end('SIGKILL')
  slow.signal('SIGCONT')
  const row = pictures.page.locator('[data-testid=request][data-state=committed]')
  await row.waitFor()
  victim.start()
  await pictures.ended('delete', 'late.png', 'committed')
  assert.equal(await row.getByRole('button').innerText(), 'Committed: all voted yes')
  await pictures.node('grpc-node1').getByText('Nothing in doubt, restarted once').waitFor()
})
