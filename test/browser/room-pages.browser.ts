import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import type { Browser } from 'playwright-core'
import { needsNamespaces } from '../room/machine.ts'
import { GUESTS, Room, TEACHER } from '../room/room.ts'
import { eventually } from '../support/child.ts'
import { chromiumOrInstall } from './chromium.ts'
import { PRESS_MS } from './hand.ts'
import { PicturesPage } from './pictures-page.ts'
import { plain } from './png.ts'
import { RaftPage } from './raft-page.ts'
import { openBrowser } from './tab.ts'

const TEACHERS_BUTTONS = /^(Kill|Pause |Cut off|Elect|Start|Play|Remove|Delete|Replace|Save|Make)/

describe('the web pages in classroom mode, where guests join a teacher’s clusters from their phones', {
  skip: needsNamespaces,
}, () => {
  let room: Room
  let laptop: Browser
  let phones: Browser

  before(async () => {
    room = await Room.open({ RECORD: 'lesson' })
    laptop = await openBrowser(room.laptop.script(chromiumOrInstall()))
    phones = await openBrowser(room.phones.script(chromiumOrInstall()))
  })
  after(async () => {
    await Promise.all([laptop.close(), phones.close()])
    await room[Symbol.asyncDispose]()
  })

  test('a classroom guest lands on the queue, can add sample songs, and sees no teacher controls', async () => {
    await using raft = await RaftPage.open(phones, `${GUESTS}/#members`, { size: 'phone' })
    const { page } = raft
    await page.getByRole('button', { name: 'Add five sample songs' }).click()
    await page.getByTestId('queue').getByText('5 tracks').waitFor()
    assert.deepEqual(await page.getByRole('tab').allTextContents(), ['Queue', 'Cluster'])
    for (const view of ['Queue', 'Cluster'] as const) {
      await raft.show(view)
      assert.equal(await page.getByRole('button', { name: TEACHERS_BUTTONS }).count(), 0)
      assert.equal(await page.locator('a[href*=localhost]').count(), 0)
      await raft.assertLooksRight(`a guest’s ${view}`)
    }
    await page.getByRole('link', { name: 'Pictures' }).click()
    await page.getByRole('button', { name: 'Upload five samples' }).waitFor()
  })

  test('a guest’s photo is renamed if its filename is taken, and a guest can like photos but not delete them', async () => {
    await room.teacher.upload('image.png', plain(1))
    await using pictures = await PicturesPage.open(phones, `${GUESTS}/pictures`, { size: 'phone' })
    const { page, tab } = pictures
    tab.expect(/status of 412/)
    await pictures.upload('image.png', [], plain(2))
    const renamed = page.locator('[data-testid=picture][data-name^=image-]')
    await renamed.waitFor()
    // Another guest takes the name while this upload is on its way.
    await page.route(
      '**/upload',
      (route) => room.teacher.upload('photo.png', plain(3)).then(() => route.continue()),
      { times: 1 },
    )
    await pictures.upload('photo.png', [], plain(4))
    await page.locator('[data-testid=picture][data-name^=photo-]').waitFor()
    await page.getByRole('button', { name: 'All 2' }).waitFor()
    // The new picture has moved this one, and for a moment a tap counts for what was at its place.
    await page.waitForTimeout(500)
    await renamed.getByRole('button', { name: 'liked 0 times' }).tap()
    await renamed.getByRole('button', { name: 'liked 1 time' }).waitFor()
    await page.getByText(/Only the host gets the original files/).waitFor()
    assert.match(`${await page.getByTestId('file-input').getAttribute('accept')}`, /^image\/jpeg,/)
    assert.deepEqual(await page.getByRole('tab').allTextContents(), ['Gallery', 'Protocol'])
    await page.getByRole('tab', { name: 'Protocol' }).click()
    await page.getByRole('button', { name: 'Open image.png' }).click()
    await page.getByRole('button', { name: 'About this picture' }).click()
    await page.keyboard.press('Delete')
    const all = page.getByRole('button', { name: TEACHERS_BUTTONS, includeHidden: true })
    assert.equal(await all.count(), 0)
    await tab.assertSound()
  })

  test('a file without a preview offers a guest no link, and a picture does', async () => {
    await room.teacher.upload('notes.png', Buffer.from('no picture'))
    await room.teacher.upload('shown.png', plain(5))
    await using pictures = await PicturesPage.open(phones, `${GUESTS}/pictures`)
    const links = (name: string) => pictures.page.getByRole('link', { name: `Download ${name}` })
    await pictures.picture('notes.png').getByText('cannot be shown').waitFor()
    await pictures.page.getByRole('button', { name: 'Open notes.png' }).click()
    await pictures.page.getByTestId('viewer').getByText('cannot be shown').waitFor()
    assert.deepEqual([await links('notes.png').count(), await links('shown.png').count()], [0, 1])
  })

  test('when a phone goes offline, the page does not mistake that for a node failure', async () => {
    await using raft = await RaftPage.open(phones, GUESTS, { size: 'phone' })
    room.phones.ip('link set wifi down')
    const notice = raft.page
      .getByTestId('stranded')
      .getByText(/this device has (no|lost its) network/i)
    await notice.waitFor().finally(() => room.phones.ip('link set wifi up'))
    await raft.connected('live')
  })

  test('on a phone-sized screen, the teacher can show the QR code of the guests’ URL and transfer Raft leadership', async () => {
    await using raft = await RaftPage.open(laptop, `${TEACHER}/#members`, { size: 'phone' })
    const { page } = raft
    await page.getByRole('button', { name: GUESTS }).click()
    await page.getByRole('img', { name: `The QR code of ${GUESTS}` }).waitFor()
    await page.keyboard.press('Escape')
    const table = page.getByRole('region', { name: 'Members of the cluster' })
    assert.equal(await table.evaluate((box) => box.scrollWidth - box.clientWidth), 0)
    await page.getByRole('button', { name: 'Make leader' }).first().click()
    await page.getByRole('button', { name: 'Hand over' }).click()
    await page.getByText('Done: Hand over').waitFor()
    await raft.tab.assertAccessible('the members on a phone')
  })

  test('when the node that the page asks is cut off, the page goes on with another, and never says that it hears nothing', async () => {
    await using raft = await RaftPage.open(laptop, TEACHER)
    const { page } = raft
    await page.locator('[data-testid=leader][data-kind=leader]').waitFor()
    const asked = page.locator('.stat', { hasText: 'This page asks' }).getByRole('definition')
    const id = (await asked.innerText()).replace('Node ', '')
    // The new stream begins only after the page has been drawn without one.
    await page.route('**/events*', (route) => sleep(300).then(() => route.continue()))
    await page.evaluate(`window.said = new Set(), new MutationObserver(() => {
      for (const [words] of document.body.textContent.matchAll(/No node is heard|no news for [01] s/g)) said.add(words)
    }).observe(document.body, { subtree: true, childList: true, characterData: true })`)
    const choose = async (name: string) => {
      await page.getByRole('button', { name: `Cut off node ${id}` }).click({ delay: PRESS_MS })
      await page.getByRole('dialog').getByRole('button', { name }).click({ delay: PRESS_MS })
    }
    await choose('Cut off')
    await asked.getByText(RegExp(`^Node [^${id}]$`)).waitFor()
    const said = await page.evaluate('[...said]')
    await choose('Join again')
    await page.getByRole('button', { name: `Cut off node ${id}`, pressed: false }).waitFor()
    assert.deepEqual(said, [])
  })

  test('the teacher is told to resume paused nodes, and not to start them', async () => {
    await using raft = await RaftPage.open(laptop, `${TEACHER}/#queue`)
    const { body } = await room.teacher.ask('/nodes')
    const tell = (command: string) =>
      Promise.all(
        Object.keys(body)
          .slice(0, 3)
          .map((id) => room.teacher.ask(`/nodes/${id}/${command}`, { method: 'POST' })),
      )
    const advice = raft.page.getByTestId('no-majority').getByText('Resume node 1, 2 or 3.')
    // Each command lets the pause begin anew, so the pause lasts until the page has noticed it.
    await eventually('the advice is shown', async () => {
      await tell('pause')
      return advice.isVisible()
    })
    await tell('start')
    await room.ready()
  })

  test('the teacher’s page shows and clears, without a reload, the warning that the host has lost the IP address that guests connect to', async () => {
    await using raft = await RaftPage.open(laptop, TEACHER)
    const { body } = await room.teacher.ask('/about')
    const json = { ...body, room: { ...body.room, warning: 'The address has gone.' } }
    const warning = raft.page.getByTestId('intro').getByText(json.room.warning)
    await raft.page.route('**/about', (route) => route.fulfill({ json }))
    await warning.waitFor()
    await raft.page.unroute('**/about')
    await warning.waitFor({ state: 'detached' })
  })

  test('the music page and the picture page both show a notice in a browser that is too old', async () => {
    await using page = await phones.newPage()
    await page.addInitScript('delete Array.prototype.toSorted')
    for (const address of [GUESTS, `${GUESTS}/pictures/`]) {
      await page.goto(address)
      assert.match(await page.locator('body').innerText(), /^This browser is too old.* Safari 16, /)
    }
  })

  test('queue page: if restoring an older backup drops a song that the user added, the page removes it and mentions the restore', async () => {
    const [program, ...words] = room.program
    const votelab = (command: string, ...more: readonly string[]) =>
      promisify(execFile)(program, [
        ...words,
        command,
        '--data',
        room.data,
        '--cluster',
        'raft',
        ...more,
      ])
    const backup = join(room.data, 'backup')
    await votelab('backup', backup)
    await using raft = await RaftPage.open(phones, GUESTS)
    await raft.add({ title: 'Lost' })
    await raft.page.locator('[data-testid=change][data-state=done]').waitFor()
    await votelab('reset')
    await votelab('restore', backup)
    await room.start()
    await raft.page.getByTestId('change').getByText('restored or reset since').waitFor()
    await raft.page.getByTestId('track').getByText('Lost').waitFor({ state: 'detached' })
  })
})
