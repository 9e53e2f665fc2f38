// The evening again, through `npm start -- --room`. The guests are in another network, and the teacher's buttons kill
// and start the nodes.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Page } from 'playwright-core'
import { needsNamespaces } from '../room/machine.ts'
import { GUESTS, Room, TEACHER } from '../room/room.ts'
import { eventually } from '../support/child.ts'
import { needsThorough } from '../support/thorough.ts'
import { chromiumOrInstall } from './chromium.ts'
import { allGoOn, assertMusic, assertPictures, done } from './evening.ts'
import { CHANGE_TIMEOUT_MS, Guest, LIKED } from './evening-guest.ts'
import { PARTICIPANTS, PicturesPage } from './pictures-page.ts'
import { plain } from './png.ts'
import { RaftPage } from './raft-page.ts'
import { openBrowser } from './tab.ts'

const MAJORITY = ['1', '2', '3']
const ALL = [...MAJORITY, '4', '5']
const MUSIC_OUTAGES = [...ALL.map((node) => [node]), MAJORITY, ALL]
const PICTURE_OUTAGES = [
  ...['http-node1', ...PARTICIPANTS].map((node) => [node]),
  ['http-node1', 'grpc-node1', 'grpc-node2'],
]

/** For work that is awaited later. If the test fails before, the error of this work must not hide the reason. */
function later<T>(work: Promise<T>): Promise<T> {
  work.catch(() => undefined)
  return work
}

/** Presses a button of each of these nodes, and waits until the page offers the opposite. */
async function press(page: Page, word: 'Kill' | 'Start', nodes: readonly string[]): Promise<void> {
  const button = (node: string, name: string) =>
    page.getByTestId(`commands-${node}`).getByRole('button', { name })
  for (const node of nodes) {
    await button(node, word).click()
    await button(node, word === 'Kill' ? 'Start' : 'Kill').waitFor()
  }
}

test('while a teacher kills and restarts nodes, no student’s browser gets stuck, and each write shown as successful is applied exactly once', {
  skip: needsNamespaces || needsThorough,
}, async (t) => {
  await using room = await Room.open()
  await using laptop = await openBrowser(room.laptop.script(chromiumOrInstall()))
  await using phones = await openBrowser(room.phones.script(chromiumOrInstall()))
  assert.equal((await room.teacher.upload(LIKED, plain(1))).status, 200)
  const options = { size: 'laptop', reducedMotion: true } as const
  const music = (await RaftPage.open(laptop, TEACHER, options)).page
  const pictures = (await PicturesPage.open(laptop, `${TEACHER}/pictures`, options)).page
  for (const page of [music, pictures]) page.setDefaultTimeout(CHANGE_TIMEOUT_MS)
  const arrive = (place: number) => Guest.arrive(phones, place, GUESTS, `${GUESTS}/pictures`, false)
  const [steady, restless] = [await arrive(0), await arrive(2)]
  const busy = [steady]
  const evening = new AbortController()
  const use = (guest: Guest) =>
    Promise.all([guest.useQueue(evening.signal), guest.useGallery(evening.signal)])
  let lateUse: Promise<unknown> = Promise.resolve()

  const failMusic = async (nodes: readonly string[], round: number) => {
    await press(music, 'Kill', nodes)
    await restless.reload()
    const added = later(restless.addAndVote(`${round}R`, round))
    if (nodes.length === 1) await Promise.all([added, allGoOn(busy, `without ${nodes}`, 'add')])
    else if (nodes === MAJORITY) {
      await music.getByText('Nothing can be written').waitFor()
      const late = await arrive(1)
      busy.push(late)
      lateUse = later(use(late))
    } else {
      await music.reload()
      await music.getByText('No node answers').waitFor()
    }
    await press(music, 'Start', nodes)
    await Promise.all([added, room.ready(), allGoOn(busy, `with ${nodes} again`, 'add')])
  }
  const failPictures = async (nodes: readonly string[], round: number) => {
    await press(pictures, 'Kill', nodes)
    await restless.reload()
    await Promise.all([...busy, restless].map((guest) => guest.hearsOf(nodes[0] ?? '')))
    const uploaded = later(restless.uploadAndLike(round))
    await press(pictures, 'Start', nodes)
    await Promise.all([uploaded, room.ready(), allGoOn(busy, `with ${nodes} again`, 'upload')])
  }
  const fail = async () => {
    for (const [round, nodes] of MUSIC_OUTAGES.entries()) await failMusic(nodes, round)
    for (const [round, nodes] of PICTURE_OUTAGES.entries()) await failPictures(nodes, round)
  }
  try {
    await Promise.all([fail().then(() => evening.abort()), use(steady)])
    await lateUse
  } finally {
    evening.abort()
  }

  const guests = [...busy, restless]
  const told = guests.flatMap((guest) => guest.told)
  for (const kind of ['add', 'upvote', 'upload', 'like'] as const) {
    const asked = told.filter((each) => each.kind === kind).length
    t.diagnostic(`${kind}: ${done(told, kind).length} of ${asked} done`)
    assert.ok(done(told, kind).length > 0, `no ${kind} was done`)
  }
  const read = async (method: string) => {
    const ask = () => room.teacher.call(`queue/${method}`, { limit: 1000 })
    await eventually('the queue can be read', async (see) => see(await ask()).status === 200)
    return (await ask()).body.queue
  }
  const queued = await assertMusic(read, told)
  await assertPictures({ get: (path) => room.teacher.ask(`/pictures${path}`) }, told)
  for (const guest of guests) await guest.assertSees(queued, done(told, 'upload'))
})
