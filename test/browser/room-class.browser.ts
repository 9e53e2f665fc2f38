import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { promisify } from 'node:util'
import type { Browser } from 'playwright-core'
import { needsNamespaces } from '../room/machine.ts'
import { GUESTS, Room } from '../room/room.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import { chromiumOrInstall } from './chromium.ts'
import { PicturesPage } from './pictures-page.ts'
import { plain } from './png.ts'
import { RaftPage } from './raft-page.ts'
import { openBrowser } from './tab.ts'

const sha256 = (data: string | Buffer) => createHash('sha256').update(data).digest('hex')

describe('what the guests of a room do by mistake, over plain HTTP', {
  skip: needsNamespaces,
}, () => {
  let room: Room
  let phones: Browser

  before(async () => {
    room = await Room.open()
    phones = await openBrowser(room.phones.script(chromiumOrInstall()))
  })
  after(async () => {
    await phones.close()
    await room[Symbol.asyncDispose]()
  })

  const openGallery = () => PicturesPage.open(phones, `${GUESTS}/pictures`, { size: 'phone' })
  const stored = async (part: string) =>
    Object.keys((await room.teacher.ask(`/pictures/list?contains=${part}`)).body)

  /** Resolves with the outcomes of all uploads of the page, the oldest first. */
  async function outcomes({ page }: PicturesPage, count: number) {
    await page.getByTestId('batch').waitFor({ state: 'detached' })
    await page
      .getByRole('button', { name: new RegExp(`^All ${count}$|of ${count} failed`) })
      .click()
    return (await page.getByRole('dialog').locator('.request-outcome').allTextContents()).reverse()
  }

  test('photos that are chosen again are already there, also those that got another name', async () => {
    const photos = ['image.png', 'image.png', 'image-e\u0301.png', 'image.png'].map((name, at) => ({
      name,
      mimeType: 'image/png',
      buffer: plain(at + 1),
    }))
    for (const [count, present] of [
      [3, 0],
      [4, 3],
      [4, 4],
    ] as const) {
      await using pictures = await openGallery()
      await pictures.page.getByTestId('file-input').setInputFiles(photos.slice(0, count))
      const said = await outcomes(pictures, count)
      assert.deepEqual(
        said.map((text) => /^(Already there|Committed)/.exec(text)?.[0]),
        said.map((_, at) => (at < present ? 'Already there' : 'Committed')),
      )
      assert.equal((await stored('image')).length, count)
    }
    assert.ok((await stored('image')).includes(`image-${sha256(plain(2)).slice(0, 8)}.png`))
  })

  test('a photo that only one node has is not called already there', async () => {
    await room.teacher.upload('partly.png', plain(1), '?node=grpc-node2')
    await using pictures = await openGallery()
    const file = { name: 'partly.png', mimeType: 'image/png', buffer: plain(1) }
    await pictures.page.getByTestId('file-input').setInputFiles(file)
    await pictures.page.getByTestId('request').getByText('Only some nodes have this').waitFor()
  })

  test('a file that is deleted before its turn is not sent, and the page asks to choose it again', async () => {
    const folder = temporaryFolder('chosen-')
    const file = (name: string) => join(folder, `turn-${name}.png`)
    const files = ['first', 'deleted', 'last'].map(file)
    for (const each of files) writeFileSync(each, plain(5))
    await using pictures = await openGallery()
    let sent = 0
    await pictures.page.route('**/upload', (route) => {
      sent += 1
      rmSync(file('deleted'), { force: true })
      return route.continue()
    })
    await pictures.page.getByTestId('file-input').setInputFiles(files)
    assert.match((await outcomes(pictures, 3)).join('\n'), /Choose the file again\.$/)
    assert.deepEqual([sent, await stored('turn')], [2, ['turn-first.png', 'turn-last.png']])
  })

  test('the gallery finds names by plain letters, and /list?contains= still does not', async () => {
    for (const name of ['Café.png', 'Søren’s.png']) await room.teacher.upload(name, plain(6))
    await using pictures = await openGallery()
    for (const [typed, name, other] of [
      ['cafe', 'Café.png', 'Søren’s.png'],
      ["soren's", 'Søren’s.png', 'Café.png'],
    ] as const) {
      await pictures.page.getByRole('searchbox').fill(typed)
      await pictures.picture(other).waitFor({ state: 'detached' })
      await pictures.picture(name).waitFor()
      assert.deepEqual(await stored(typed), [])
    }
  })

  test('the queue finds songs by plain letters, and the form adds a similar song but points to the first', async () => {
    await using raft = await RaftPage.open(phones, GUESTS)
    await raft.add({ title: "Don't", artist: 'Işık' })
    await raft.track("Işık - Don't").waitFor()
    await raft.add({ title: 'Don’t', artist: 'Isik' })
    await raft.page.getByText("Added. A similar song, “Don't”, is at place 1.").waitFor()
    await raft.page.getByRole('searchbox').fill('don’t isik')
    await raft.page.getByText('2 found').waitFor()
  })

  test('a song with a long name gets the id that `load` gives, without crypto.subtle', async () => {
    await using raft = await RaftPage.open(phones, GUESTS)
    assert.equal(await raft.page.evaluate('crypto.subtle'), undefined)
    const title = 'é'.repeat(70)
    await raft.drop('long.csv', `title,artist\n${title},Me\n`)
    await raft.page.getByRole('button', { name: 'Add 1 song' }).click()
    await raft.track(sha256(`Me - ${title}`)).waitFor()
  })

  test('a vote outlives a reload, but not a reset that happens while the page is closed', async () => {
    const add = () => room.teacher.call('queue/AddTrack', { id: 'again', title: 'Again' })
    await add()
    await using raft = await RaftPage.open(phones, GUESTS)
    const up = raft.track('again').getByRole('button', { name: /up/i })
    const hasOneVote = () =>
      raft
        .track('again')
        .getByTestId('votes')
        .getByText(/^\+?1\b/)
        .waitFor()
    await up.click()
    await hasOneVote()
    await raft.settled()
    await raft.page.reload()
    assert.equal(await up.getAttribute('aria-pressed'), 'true')
    await raft.page.goto('about:blank')
    const [program, ...words] = room.program
    await promisify(execFile)(program, [
      ...words,
      'reset',
      '--data',
      room.data,
      '--cluster',
      'raft',
    ])
    await room.start()
    await add()
    await raft.page.goto(GUESTS)
    assert.equal(await up.getAttribute('aria-pressed'), 'false')
    await up.click()
    await hasOneVote()
  })
})
