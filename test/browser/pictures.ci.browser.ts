import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { SIDEWAYS } from './in-page.ts'
import { PARTICIPANTS, PATIENT, PicturesPage, type Shown } from './pictures-page.ts'
import { plain } from './png.ts'
import { openBrowser } from './tab.ts'

let browser: Browser
let cluster: PictureCluster

before(async () => {
  ;[browser, cluster] = await Promise.all([openBrowser(), PictureCluster.start({ env: PATIENT })])
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

/** Checks that there are `few` and `many` of these items, and that all of `earlier` come before all of `later`. */
function assertBefore(
  shown: readonly Shown[],
  [earlier, few]: readonly [RegExp, number],
  [later, many]: readonly [RegExp, number],
): void {
  const all = shown.map(({ what, x }) => `${x.toFixed(1)} ${what}`).join('\n')
  const first = shown.filter(({ what }) => earlier.test(what))
  const second = shown.filter(({ what }) => later.test(what))
  assert.deepEqual([first.length, second.length], [few, many], `${earlier}, ${later}:\n${all}`)
  const [last, next] = [Math.max(...first.map(({ x }) => x)), Math.min(...second.map(({ x }) => x))]
  assert.ok(last <= next, `${earlier} before ${later}:\n${all}`)
}

test('an empty gallery offers sample pictures, and all nodes store them', async () => {
  await using pictures = await PicturesPage.open(browser, cluster.url)
  await pictures.page.getByRole('button', { name: 'Upload five samples' }).click()
  for (const name of ['demo.png', 'mountains.png', 'balloons.png', 'boat.png', 'city.png']) {
    await pictures.picture(name).waitFor()
    assert.deepEqual(await cluster.holders(name), PARTICIPANTS)
    await pictures.delete(name)
    await pictures.picture(name).waitFor({ state: 'detached' })
  }
  // These nodes do not record.
  assert.equal(await pictures.page.getByText('Save what happened').count(), 0)
  await pictures.tab.assertSound()
})

test('at 1280×720, the picture grid is still over 300 px tall and fully on screen after an upload', async () => {
  await using pictures = await PicturesPage.open(browser, cluster.url)
  await pictures.page.setViewportSize({ width: 1280, height: 720 })
  await pictures.upload('seen.png')
  await pictures.picture('seen.png').waitFor()
  const box = await pictures.page.getByRole('region', { name: 'Gallery' }).boundingBox()
  assert.ok(box !== null && box.height > 300 && box.y + box.height < 720, JSON.stringify(box))
  assert.equal(await pictures.page.getByText(/^(Benchmark|Chosen nodes only|Heard)$/).count(), 0)
  await pictures.delete('seen.png')
  await pictures.picture('seen.png').waitFor({ state: 'detached' })
})

test('the page lists the nodes that store an uploaded picture, and draws the 2PC steps of its delete in order', async () => {
  await using pictures = await PicturesPage.open(browser, cluster.url)
  await pictures.upload('first.png')
  await eventually(
    'all hold it',
    async (see) => see(await pictures.holders('first.png')).length === 3,
  )
  assert.deepEqual(await cluster.holders('first.png'), PARTICIPANTS)
  await pictures.delete('first.png')
  await pictures.picture('first.png').waitFor({ state: 'detached' })
  assert.deepEqual(await cluster.holders('first.png'), [])
  const id = await pictures.ended('delete', 'first.png', 'committed')
  let shown: readonly Shown[] = []
  const isDrawn = (all: readonly Shown[]) =>
    all.filter(({ what }) => /^arrow: .* \(Ack\)/.test(what)).length === 3
  await eventually('three Acks are drawn', async (see) => {
    shown = see(await pictures.swimlane(id))
    return isDrawn(shown)
  })
  for (const node of PARTICIPANTS) {
    const vote = new RegExp(`^arrow: ${node} votes yes`)
    const ack = new RegExp(`^arrow: ${node} acknowledges the decision to http-node1`)
    const forced = (record: string) => new RegExp(`^mark: ${node} has the record “${record}”`)
    assertBefore(shown, [forced('prepare'), 1], [vote, 1])
    assertBefore(shown, [forced('commit'), 1], [ack, 1])
  }
  const votes = /^arrow: .* \(VoteCommit\)/
  const orders = /^arrow: .* \(GlobalCommit\)/
  assertBefore(shown, [/^arrow: .* \(VoteRequest\)/, 3], [votes, 3])
  assertBefore(shown, [votes, 3], [/^mark: http-node1 decides: commit/, 1])
  assertBefore(shown, [/^mark: http-node1 has the record “commit”/, 1], [orders, 3])
  assertBefore(shown, [orders, 3], [/^arrow: .* \(Ack\)/, 3])
  await pictures.tab.assertSound()
})

test('the page asks for confirmation before replacing a picture, and says so if the uploaded file is not a displayable image', async () => {
  await using pictures = await PicturesPage.open(browser, cluster.url)
  pictures.tab.expect(/status of 41[25]/)
  await pictures.upload('image.jpg')
  await pictures.upload('image.jpg', [], Buffer.from('This is a text.'))
  const request = pictures.page.getByTestId('request').first()
  await request.getByText('There is a picture of this name already').waitFor()
  await request.getByRole('button', { name: 'Replace it, reset likes' }).click()
  await request.getByText('The file cannot be shown as a picture').waitFor()
  const stored = await fetch(`${cluster.url}/download/image.jpg`)
  assert.equal(await stored.text(), 'This is a text.')
  await cluster.deleteEverywhere('image.jpg')
  await pictures.tab.assertSound()
})

test('an upload stores the copies that are missing and keeps the likes, and is already there only if all nodes have its bytes', async () => {
  await using pictures = await PicturesPage.open(browser, cluster.url)
  const { page } = pictures
  pictures.tab.expect(/status of 412/)
  const [name, bytes] = ['twice.png', plain(9)]
  const request = page.getByTestId('request')
  const upload = async (said: string) => {
    await pictures.upload(name, [], bytes)
    await request.getByText(said).waitFor()
    await page.getByRole('button', { name: 'Clear your changes' }).click()
  }
  await cluster.upload(name, bytes)
  await cluster.like(name)
  await cluster.request('DELETE', `/delete/${name}?node=grpc-node1`)
  await upload('Committed')
  const { nodes, likes } = (await cluster.get(`/search/${name}`)).body
  assert.deepEqual([nodes, likes], [PARTICIPANTS, 1])
  await upload('Already there, with the same bytes')
  await cluster.request('DELETE', `/delete/${name}?node=grpc-node2`)
  await cluster.upload(name, plain(10), 'grpc-node3')
  await page.setViewportSize({ width: 320, height: 640 })
  await pictures.upload(name, [], bytes)
  const replace = request.getByRole('button', { name: 'Replace it' })
  await replace.focus()
  assert.equal(await page.evaluate(SIDEWAYS), 0)
  assert.equal(await request.getByTestId('copies').getByRole('listitem').count(), 2)
  await page.keyboard.press('Enter')
  await request.getByText('Committed').waitFor()
  assert.notEqual(await page.evaluate('document.activeElement.tagName'), 'BODY')
  const after = (await cluster.get(`/search/${name}`)).body
  assert.deepEqual([after['nodes'], after['other_etags']], [PARTICIPANTS, undefined])
  await cluster.deleteEverywhere(name)
  await pictures.tab.assertSound()
})

for (const [how, size] of [
  ['click', 'desktop'],
  ['tap', 'phone'],
] as const) {
  test(`a ${how} on Go on releases the list of transactions while the focus holds it, and one on Pause holds it`, async () => {
    await using pictures = await PicturesPage.open(browser, cluster.url, { size })
    const { page } = pictures
    const name = `held-${how}.png`
    const like = () => fetch(`${cluster.url}/like/${name}`, { method: 'POST' })
    const list = page.getByTestId('transactions')
    const button = (name: string) => list.getByRole('button', { name, exact: true })
    await pictures.upload(name)
    await button(`Details of ${await pictures.ended('upload', name, 'committed')}`)[how]()
    await page.getByRole('dialog').waitFor()
    await page.keyboard.press('Escape')
    await like()
    await button('1 newer transaction').waitFor()
    await button('Go on')[how]()
    await button('Pause').and(page.locator(':focus')).waitFor()
    await pictures.ended('like', name, 'committed')
    await button('Pause')[how]()
    await like()
    await button('1 newer transaction').waitFor()
    await page.keyboard.press('Enter')
    await button('Pause').waitFor()
    await cluster.deleteEverywhere(name)
    await pictures.tab.assertSound()
  })
}

test('gallery: an aborted delete shows which participants voted no and why, and the picture remains', async () => {
  await using pictures = await PicturesPage.open(browser, cluster.url)
  pictures.tab.expect(/status of 409/)
  await pictures.upload('alone.png', ['grpc-node2'])
  assert.deepEqual(await cluster.holders('alone.png'), ['grpc-node2'])
  await pictures.delete('alone.png')
  const id = await pictures.ended('delete', 'alone.png', 'aborted')
  const lanes = pictures.transaction(`[data-id="${id}"]`).getByTestId('lane-label')
  const votes = await lanes.evaluateAll((all) =>
    all.map((lane) => `${lane.dataset.node} ${lane.dataset.vote ?? ''}`.trim()),
  )
  assert.deepEqual(votes, [
    'http-node1',
    'grpc-node1 abort',
    'grpc-node2 commit',
    'grpc-node3 abort',
  ])
  await pictures.page.getByRole('button', { name: new RegExp(`^Details of ${id}`) }).click()
  const details = pictures.page.getByRole('dialog', { name: new RegExp(id) })
  await details.getByText('VoteAbort · PICTURE_NOT_FOUND').first().waitFor()
  await pictures.page.keyboard.press('Escape')
  await details.waitFor({ state: 'hidden' })
  // The nodes have kept the messages, so the swimlane has its arrows after a reload.
  await pictures.page.reload()
  await pictures
    .transaction(`[data-id="${id}"]`)
    .locator('.arrow.request')
    .nth(2)
    .waitFor({ state: 'attached' })
  assert.deepEqual(await pictures.holders('alone.png'), ['grpc-node2'])
  await pictures.tab.assertSound()
})

test('gallery: likes are counted, and changes of another tab appear by themselves', async () => {
  await using one = await PicturesPage.open(browser, cluster.url)
  await using two = await PicturesPage.open(browser, cluster.url)
  await one.upload('liked.png')
  await two.picture('liked.png').waitFor()
  await one.picture('liked.png').getByRole('button', { name: 'Like liked.png' }).click()
  await two.picture('liked.png').getByText('1').first().waitFor()
  const id = await two.ended('like', 'liked.png', 'committed')
  assert.equal(await one.ended('like', 'liked.png', 'committed'), id)
  assert.equal(await one.transaction(`[data-id="${id}"]`).count(), 1)
  await one.delete('liked.png')
  await two.picture('liked.png').waitFor({ state: 'detached' })
  await one.tab.assertSound()
  await two.tab.assertSound()
})

test('gallery: a search shows only matching pictures, and a download has the right bytes', async () => {
  await using pictures = await PicturesPage.open(browser, cluster.url)
  const { page } = pictures
  pictures.tab.expect(/status of 415/) // the file does not contain a picture
  await cluster.upload('needle.png', 'bytes of needle')
  await cluster.upload('hay.png', 'bytes of hay')
  await pictures.picture('hay.png').waitFor()
  await page.getByRole('searchbox', { name: 'Search pictures' }).fill('NEEDLE')
  await pictures.picture('hay.png').waitFor({ state: 'detached' })
  const coming = page.waitForEvent('download')
  await pictures
    .picture('needle.png')
    .getByRole('link', { name: /^Download / })
    .click()
  const download = await coming
  assert.equal(download.suggestedFilename(), 'needle.png')
  const chunks: Buffer[] = []
  for await (const bytes of await download.createReadStream()) chunks.push(bytes as Buffer)
  assert.equal(Buffer.concat(chunks).toString(), 'bytes of needle')
  await pictures.tab.assertSound()
})
