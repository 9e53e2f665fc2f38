// An evening: three guests add, vote, play, upload and like, while each node in turn is paused, killed and started again.
import assert from 'node:assert/strict'
import type { TestContext } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { LONG_TIMEOUTS, RaftCluster } from '../../music-raft/test/cluster.ts'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import type { QueueList__Output } from '../../protos/types/queue/QueueList.ts'
import { type Child, eventually, type See } from '../support/child.ts'
import { CHANGE_TIMEOUT_MS, Guest, LIKED, type Told } from './evening-guest.ts'
import { PARTICIPANTS } from './pictures-page.ts'
import { plain } from './png.ts'
import { openBrowser } from './tab.ts'

export interface Evening {
  readonly musicNodes: number
  /** Each fault lasts at least this long, and until all guests have met it. */
  readonly faultMs: number
  /** How many of the guests also look at the protocols. */
  readonly curious: number
}

const FAULTS = [
  { begin: (node: Child) => node.signal('SIGSTOP'), end: (node: Child) => node.signal('SIGCONT') },
  { begin: (node: Child) => node.end('SIGKILL'), end: (node: Child) => node.start() },
] as const

export async function playEvening(
  t: TestContext,
  { musicNodes, faultMs, curious }: Evening,
): Promise<void> {
  const env = { LOG_LEVEL: 'warn' }
  await using browser = await openBrowser()
  await using music = await RaftCluster.start({
    size: musicNodes,
    env: { ...LONG_TIMEOUTS, ...env },
    pages: true,
  })
  await using pictures = await PictureCluster.start({ env })
  assert.equal((await pictures.upload(LIKED, plain(1))).status, 200)
  const guests = await Promise.all(
    [0, 1, 2].map((place) =>
      Guest.arrive(browser, place, music.node(place + 1), pictures.url, place < curious),
    ),
  )
  const evening = new AbortController()
  const { signal } = evening
  const failing = [
    failMusic(music, guests, faultMs, signal),
    failPictures(pictures, guests, faultMs, signal),
  ]
  const using = guests.flatMap((guest) => [guest.useQueue(signal), guest.useGallery(signal)])
  try {
    await Promise.all([Promise.all(failing).then(() => evening.abort()), ...using])
  } finally {
    evening.abort()
  }

  const told = guests.flatMap((guest) => guest.told)
  for (const kind of ['add', 'upvote', 'take back', 'play', 'upload', 'like'] as const) {
    const asked = told.filter((each) => each.kind === kind).length
    t.diagnostic(`${kind}: ${done(told, kind).length} of ${asked} done`)
    assert.ok(kind === 'take back' || done(told, kind).length > 0, `no ${kind} was done`)
  }
  const leader = await music.leader()
  await music.agree()
  const read = async (method: string) =>
    (await leader.call<QueueList__Output>('queue', method)).reply.queue
  const queued = await assertMusic(read, told)
  await assertPictures(pictures, told)
  for (const guest of guests) await guest.assertSees(queued, done(told, 'upload'))
}

/** Waits until each guest has got one more change of these kinds done. */
export async function allGoOn(
  guests: readonly Guest[],
  when: string,
  ...kinds: readonly Told['kind'][]
): Promise<void> {
  const before = guests.map((guest) => guest.done(...kinds))
  const haveGoneOn = (see: See) =>
    guests.every((guest, place) => see(guest.done(...kinds)) > (before[place] ?? 0))
  await eventually(`all guests go on ${when}`, haveGoneOn, CHANGE_TIMEOUT_MS)
}

/** The queue goes on while a node is away. */
async function failMusic(
  music: RaftCluster,
  guests: readonly Guest[],
  faultMs: number,
  evening: AbortSignal,
): Promise<void> {
  for (const { child } of music.nodes) {
    for (const { begin, end } of FAULTS) {
      await begin(child)
      // Twice, because the answer to one change may have been on its way already.
      const goOn = () =>
        allGoOn(guests, `without ${child.name}`, 'add', 'upvote', 'take back', 'play')
      await Promise.all([sleep(faultMs), goOn().then(goOn)])
      evening.throwIfAborted()
      end(child)
      await music.leader()
    }
  }
}

/** The gallery says why it waits while a node is away, and goes on when it is back. */
async function failPictures(
  pictures: PictureCluster,
  guests: readonly Guest[],
  faultMs: number,
  evening: AbortSignal,
): Promise<void> {
  for (const child of pictures.all) {
    for (const { begin, end } of FAULTS) {
      await begin(child)
      await Promise.all([sleep(faultMs), ...guests.map((guest) => guest.hearsOf(child.name))])
      evening.throwIfAborted()
      end(child)
      await pictures.ready()
      await allGoOn(guests, `when ${child.name} is back`, 'upload')
    }
  }
}

export function done(told: readonly Told[], kind: Told['kind']): readonly string[] {
  return told.filter((each) => each.kind === kind && each.isDone).map(({ subject }) => subject)
}

/** The cluster holds exactly what the pages have called done. Returns the length of the queue. */
export async function assertMusic(
  read: (method: string) => Promise<readonly { title: string; votes: number }[]>,
  told: readonly Told[],
): Promise<number> {
  const [queue, history] = [await read('GetQueue'), await read('GetHistory')]
  const count = (kind: Told['kind'], title: string) =>
    done(told, kind).filter((each) => each === title).length
  assert.deepEqual(
    [...queue, ...history].map(({ title, votes }) => `${title}: ${votes}`).sort(),
    done(told, 'add')
      .map((title) => `${title}: ${count('upvote', title) - count('take back', title)}`)
      .sort(),
  )
  assert.equal(history.length, done(told, 'play').length)
  for (const title of done(told, 'play').filter((each) => each !== '')) {
    assert.equal(
      history.filter((track) => track.title === title).length,
      count('play', title),
      title,
    )
  }
  return queue.length
}

interface Pictures {
  get(path: string): Promise<{ status: number; body: unknown; headers: Pick<Headers, 'get'> }>
}

export async function assertPictures(pictures: Pictures, told: readonly Told[]): Promise<void> {
  await eventually(
    'all decisions are delivered',
    async (see) => see(await pictures.get('/drain')).status === 200,
  )
  const { body, headers } = await pictures.get('/list')
  assert.equal(headers.get('x-next-after'), null)
  const listed = body as Record<string, { likes: number; nodes: string[] }>
  assert.deepEqual(Object.keys(listed).sort(), [LIKED, ...done(told, 'upload')].sort())
  for (const { nodes } of Object.values(listed)) assert.deepEqual(nodes, PARTICIPANTS)
  assert.equal(listed[LIKED]?.likes, done(told, 'like').length)
  assert.deepEqual(
    told.filter(({ kind, isDone }) => (kind === 'upload' || kind === 'add') && !isDone),
    [],
    'no photo or song is given up',
  )
}
