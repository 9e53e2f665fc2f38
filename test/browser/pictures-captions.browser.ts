// The line below the drawing of a transaction, while the mouse rests on that drawing.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser, Locator, Page } from 'playwright-core'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { PicturesPage } from './pictures-page.ts'
import { plain } from './png.ts'
import { openBrowser } from './tab.ts'

let browser: Browser
let cluster: PictureCluster

before(async () => {
  const env = { VOTE_TIMEOUT_MS: '60000' }
  ;[browser, cluster] = await Promise.all([openBrowser(), PictureCluster.start({ env })])
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

const captionOf = (card: Locator): Locator => card.locator('.lanes-words')
const nextFrames = (page: Page): Promise<unknown> =>
  page.evaluate('new Promise((go) => requestAnimationFrame(() => requestAnimationFrame(go)))')

/** Deletes a picture that grpc-node3 lacks. The transaction waits for that node until `abort` is called. */
async function stalledDelete(
  pictures: PicturesPage,
  name: string,
): Promise<{ readonly card: Locator; abort(): Promise<void> }> {
  await cluster.upload(name, plain(1), 'grpc-node1')
  await cluster.upload(name, plain(1), 'grpc-node2')
  await pictures.picture(name).waitFor()
  const slow = cluster.participant('grpc-node3')
  slow.signal('SIGSTOP')
  const answer = cluster.request('DELETE', `/delete/${name}`)
  const card = pictures.transaction(`[data-filename="${name}"]`)
  await card.locator('.bar.held').nth(1).waitFor()
  const abort = async (): Promise<void> => {
    slow.signal('SIGCONT')
    await answer
    await pictures.ended('delete', name, 'aborted')
    await card.locator('.bar.held').first().waitFor({ state: 'detached' })
  }
  return { card, abort }
}

test('a drawing that appears under a still mouse shows its reason, until the mouse moves', async () => {
  await cluster.upload('lonely.png', plain(1), 'grpc-node1')
  await using pictures = await PicturesPage.open(browser, cluster.url)
  const { page } = pictures
  await cluster.upload('first.png', plain(1))
  await pictures.ended('upload', 'first.png', 'committed')
  const bar = await pictures.transaction().first().locator('.bar.voting').boundingBox()
  assert.ok(bar !== null)
  const [x, y] = [bar.x + 5, bar.y + bar.height / 2]
  await page.mouse.move(x, y)
  await cluster.request('DELETE', '/delete/lonely.png')
  await pictures.ended('delete', 'lonely.png', 'aborted')
  const card = pictures.transaction('[data-filename="lonely.png"]')
  await card.locator('.bar.voting:hover').waitFor()
  await nextFrames(page)
  assert.match(await captionOf(card).innerText(), /voted no/)
  await page.mouse.move(x + 1, y)
  await captionOf(card).getByText('Phase 1: voting.').waitFor()
})

test('the reason returns when an item moves away from under a resting mouse', async () => {
  await using pictures = await PicturesPage.open(browser, cluster.url)
  const { card, abort } = await stalledDelete(pictures, 'moves.png')
  const bar = await card.locator('.bar.voting').boundingBox()
  assert.ok(bar !== null)
  await pictures.page.mouse.move(bar.x + bar.width - 5, bar.y + bar.height / 2)
  await captionOf(card).getByText('Phase 1: voting.').waitFor()
  await abort()
  await captionOf(card).getByText('grpc-node3 voted no').waitFor()
})

test('the caption of a selected lock changes when the lock ends', async () => {
  await using pictures = await PicturesPage.open(browser, cluster.url)
  const { card, abort } = await stalledDelete(pictures, 'stays.png')
  await card.locator('.bar.held[data-lane=grpc-node1]').focus()
  await captionOf(card).getByText('The picture stays locked').waitFor()
  await abort()
  assert.equal(await captionOf(card).innerText(), 'The picture was locked at grpc-node1.')
})
