import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { RaftCluster } from '../../music-raft/test/cluster.ts'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { type Child, eventually } from '../support/child.ts'
import { watchHealth } from './health.ts'
import { MusicUsers } from './music-users.ts'
import { checkBackup, checkNoAbort, checkParticipant } from './picture-checks.ts'
import { PictureUsers } from './picture-users.ts'
import { Tally } from './tally.ts'

export interface Day {
  /** How many pictures are stored when the day begins. */
  readonly pictures: number
  readonly songs: number
  readonly raftNodes: number
  /** The rush lasts until the clients of the coordinator have finished so many downloads, and abandoned so many. */
  readonly downloads: number
  readonly abandoned: number
  /** The timeouts of the nodes. */
  readonly env: Readonly<Record<string, string>>
}

/**
 * Plays a busy day on two healthy clusters. In the rush, 50 clients use the pictures while others vote for songs.
 * Backups and the load of a list begin with the rush; if they outlast it, the clients go on more slowly. No request
 * may fail, no transaction may abort, no client may starve, and nothing that was acknowledged may be missing. Load is
 * no fault, so there may be no election, and no node may be unready.
 */
export async function playDay(day: Day, report: (line: string) => void): Promise<void> {
  const began = performance.now()
  const note = (text: string) =>
    report(`${Math.round((performance.now() - began) / 1000)} s: ${text}`)
  const env = { LOG_LEVEL: 'warn', ...day.env }
  await using store = await PictureCluster.create({ env })
  await using queue = await RaftCluster.create({ size: day.raftNodes, env })
  const nodes = [...store.all, ...queue.nodes.map(({ child }) => child)]
  for (const node of nodes) node.start()
  await using pictures = new PictureUsers(store, day.pictures)
  await using music = new MusicUsers(queue, day.songs)
  await store.ready()
  await pictures.stock()
  await queue.leader()
  await music.stock()
  note(`${day.pictures} pictures are stored`)

  await using health = await watchHealth(store, queue)
  const tally = new Tally()
  for (const group of [...pictures.groups(), ...music.groups()]) tally.start(group)
  const chore = <T>(what: string, action: () => Promise<T>) =>
    tally.attempt(what, action).finally(() => note(`${what} has ended`))
  const chores = Promise.all([
    chore('the backup of the queue', () => music.backup()),
    chore(`the load of ${day.songs} songs`, () => music.load()),
    chore('the backup of all pictures', () => checkBackup(pictures, '/backup')),
    chore('the backup of one participant', () => checkBackup(pictures, '/backup?node=grpc-node1')),
  ])
  const isRushOver = () =>
    pictures.downloads >= day.downloads && pictures.abandoned >= day.abandoned && tally.isComparable
  while (!isRushOver() && !tally.hasFailed) await sleep(100)
  note(`the rush has ended: ${pictures.downloads} downloads, and ${pictures.abandoned} abandoned`)
  for (const line of tally.endRush()) report(line)
  const [checkRestored] = await chores
  await tally.stop()
  await tally.attempt('the health', async () => note(await health.check()))

  await tally.attempt('the transactions', async () => {
    await eventually('no transaction is in doubt', async (see) => see(await store.inDoubt()) === 0)
    note(`${await checkNoAbort(pictures)} transactions have committed`)
  })
  await Promise.all([
    ...store.participants.map(({ name }, index) =>
      tally.attempt(`the pictures of ${name}`, () => checkParticipant(pictures, index)),
    ),
    tally.attempt('the queue', () => music.checkQueue()),
    checkRestored === null ? null : tally.attempt('the restored queue', checkRestored),
  ])
  note('all is checked')
  const ended = nodes.filter(({ running }) => !running).map(({ name }) => `${name} has ended`)
  const failures = [...ended, ...tally.failures]
  assert.ok(failures.length === 0, [...failures, ...nodes.flatMap(lastWarnings)].join('\n'))
}

function lastWarnings({ name, lines }: Child): string[] {
  return lines.slice(-5).map((line) => `${name} | ${line}`)
}
