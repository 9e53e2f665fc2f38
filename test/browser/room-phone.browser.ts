import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Browser, Locator, Page } from 'playwright-core'
import { needsNamespaces } from '../room/machine.ts'
import { GUESTS, LAPTOP, Room } from '../room/room.ts'
import { eventually } from '../support/child.ts'
import { chromiumOrInstall } from './chromium.ts'
import { RaftPage } from './raft-page.ts'
import { openBrowser, SIZES } from './tab.ts'

/** The texts that do not fit into their box. */
const CUT_OFF = `[...document.querySelectorAll('.card-note, .badge')]
  .filter((each) => each.scrollWidth > each.clientWidth + 1)
  .map((each) => each.textContent)`

describe('the queue on a guest’s phone', { skip: needsNamespaces }, () => {
  let room: Room
  let phones: Browser

  const open = () => RaftPage.open(phones, GUESTS, { size: 'phone' })
  const command = (word: 'kill' | 'start', ids: readonly number[]) =>
    Promise.all(ids.map((id) => room.teacher.ask(`/nodes/${id}/${word}`, { method: 'POST' })))
  const idOf = (song: number) => `The Followers - Heartbeat number ${song}`
  const call = async (method: string, body: object = {}) =>
    assert.equal((await room.teacher.call(`queue/${method}`, body)).status, 200)
  const addSongs = (from: number, length: number) =>
    call('AddTracks', {
      tracks: Array.from({ length }, (_, at) => ({
        id: idOf(from + at),
        title: `Heartbeat number ${from + at}`,
        artist: 'The Followers',
        duration: 185,
      })),
    })
  const receivedBytes = () => {
    const [program, namespace] = room.phones.enter
    const counters = execFileSync(program, [namespace, 'cat', '/proc/net/dev'], {
      encoding: 'utf8',
    })
    return Number(/wifi: *(\d+)/.exec(counters)?.[1])
  }
  const inSight = (row: Locator) =>
    eventually('the song is in sight', async (see) => {
      const box = see(await row.boundingBox())
      return box !== null && box.y >= 0 && box.y + box.height <= SIZES.phone.height + 1
    })

  before(async () => {
    room = await Room.open()
    phones = await openBrowser(room.phones.script(chromiumOrInstall()))
    await addSongs(1, 12)
  })
  after(async () => {
    await phones.close()
    await room[Symbol.asyncDispose]()
  })

  test('queue page: songs stay listed while the cluster has no majority, and an upvote that reached no node is counted once after a reload', async () => {
    await using steady = await open()
    await using reloaded = await open()
    const up = (pressed: boolean) =>
      reloaded.track(idOf(3)).getByRole('button', { name: 'Upvote', pressed })
    await Promise.all([steady.track(idOf(12)).waitFor(), up(false).waitFor()])
    const songs = await steady.queue()

    await command('kill', [1, 2, 3, 4, 5])
    for (const { page } of [steady, reloaded]) await page.getByTestId('stranded').waitFor()
    await reloaded.noticed()
    await up(false).tap()
    await up(true).waitFor()
    reloaded.page.on('dialog', (dialog) => void dialog.accept())
    await reloaded.page.reload()

    const staleReads = [steady, reloaded].map(({ page }) =>
      page.waitForResponse((answer) => answer.url().endsWith('GetQueue') && answer.ok(), {
        timeout: 90_000,
      }),
    )
    await Promise.all([command('start', [1]), ...staleReads])
    for (const { page } of [steady, reloaded]) {
      await page.getByTestId('no-majority').getByText('1 of 5 nodes answers').waitFor()
      await page.getByTestId('connection').getByText('No majority').waitFor()
      assert.doesNotMatch(await page.locator('main').innerText(), /Nothing is queued/)
      assert.deepEqual(await page.evaluate(CUT_OFF), [])
    }
    assert.deepEqual(await steady.queue(), songs)

    await command('start', [2, 3, 4, 5])
    await room.ready()
    await up(true).waitFor()
    await steady.track(idOf(3)).getByTestId('votes').getByText('1', { exact: true }).waitFor()
    await steady.page.getByTestId('connection').getByText('Live').waitFor()
  })

  test('queue page: on a phone, there is no nested scrolling, and a newly added song is in view even in a long queue', async () => {
    await using raft = await open()
    await raft.page.getByRole('button', { name: 'New track' }).tap()
    await raft.page.keyboard.type('Mine\n')
    await inSight(raft.page.getByTestId('track').getByText('Mine'))
    const list = raft.page.getByTestId('queue-list')
    assert.equal(await list.evaluate((box) => box.scrollHeight - box.clientHeight), 0)
    await addSongs(13, 120)
    await raft.add({ id: 'last', title: 'Last' })
    await inSight(raft.track('last'))
    await raft.assertLooksRight('a new song')
    await call('RemoveTrack', { id: 'last' })
    await raft.track('last').waitFor({ state: 'detached' })
  })

  test('queue page: at five song votes a second, refreshing the queue downloads at most 5 kB/s', async (t) => {
    await addSongs(13, 120)
    for (let played = 0; played < 20; played += 1) await call('PlayNext')
    await using raft = await open()
    await raft.page.getByTestId('history').getByText('20 played').waitFor()
    await raft.add({ id: 'own', title: 'Own' })
    await raft.track('own').waitFor()
    const network = await raft.page.context().newCDPSession(raft.page)
    await network.send('Network.enable')
    let bytes = 0
    network.on('Network.loadingFinished', ({ encodedDataLength }) => {
      bytes += encodedDataLength
    })
    const [began, receivedBefore] = [performance.now(), receivedBytes()]
    const vote = (at: number) =>
      sleep(200 * at).then(() => call('VoteTrack', { id: idOf(100), up: true }))
    await Promise.all(Array.from({ length: 60 }, (_, at) => vote(at)))
    await raft.track(idOf(100)).getByTestId('votes').getByText('60').waitFor()
    const tookMs = performance.now() - began
    const inAll = (receivedBytes() - receivedBefore) / tookMs
    t.diagnostic(
      `reads: ${(bytes / tookMs).toFixed(1)} kB/s, the whole link: ${inAll.toFixed(1)} kB/s`,
    )
    assert.ok(bytes > 0 && bytes / tookMs <= 5, `${bytes} bytes in ${tookMs} ms`)
  })

  /** In kB/s. `act` is called five times a second, and the phone loses its connections every ten seconds. */
  async function rateWithReconnections(page: Page, act: () => Promise<unknown>): Promise<number> {
    let streams = 0
    page.on('response', (answer) => {
      if (answer.url().includes('/events')) streams += 1
    })
    const [began, receivedBefore] = [performance.now(), receivedBytes()]
    for (let lost = 1; lost <= 2; lost += 1) {
      const [program, namespace] = room.phones.enter
      execFileSync(program, [namespace, 'ss', '--kill', 'dst', LAPTOP], { stdio: 'ignore' })
      await Promise.all(Array.from({ length: 50 }, (_, at) => sleep(200 * (at + 1)).then(act)))
      await eventually('the page has connected again', (see) => see(streams) >= lost)
    }
    return (receivedBytes() - receivedBefore) / (performance.now() - began)
  }

  test('after twenty elections, a phone that connects again every ten seconds receives under 10 kB/s', async (t) => {
    for (let elections = 0; elections < 20; elections += 1) {
      const transfer = () => room.teacher.call('admin/TransferLeadership', { to: '0' })
      await eventually('another node leads', async (see) => see(await transfer()).status === 200)
    }
    await room.ready()
    for (const view of ['Queue', 'Cluster'] as const) {
      await using raft = await open()
      await raft.show(view)
      const rate = await rateWithReconnections(raft.page, () =>
        call('VoteTrack', { id: idOf(100), up: true }),
      )
      t.diagnostic(`${view}: ${rate.toFixed(1)} kB/s`)
      assert.ok(rate < 10, `${view}: ${rate} kB/s`)
    }
  })
})
