import { setTimeout } from 'node:timers/promises'
import { type Node, RaftCluster } from '../../../music-raft/test/cluster.ts'
import { freePort } from '../../support/ports.ts'
import type { Studio } from './scenario.ts'

const TIMERS = {
  HEARTBEAT_INTERVAL_MS: '1000',
  ELECTION_TIMEOUT_MIN_MS: '1500',
  ELECTION_TIMEOUT_MAX_MS: '3000',
}

const TRACKS = [
  ['Quorum of Three', 'The Followers'],
  ['Heartbeat', 'Term Seven'],
  ['No-op at Dawn', 'The Leaders'],
  ['Log Matching', 'Prev & Next'],
  ['Split Vote Blues', 'The Candidates'],
  ['Snapshot from Here', 'Compaction'],
  ['Linearizable You', 'Read Index'],
  ['Commit to Me', 'Majority'],
  ['Exactly Once', 'The Followers'],
  ['Partition', 'Minority Report'],
  ['Retry', 'Backoff'],
  ['Torn Tail', 'The Segments'],
] as const

/** Waits until the leader and three followers have the same log. The fifth node is dead. */
const IN_STEP = `document.querySelectorAll('[data-standing=same]').length === 3`

/** Shows a queue, an election after the leader was killed, the old leader as a follower, and one dead node. */
export async function raftScenario({ open, shoot }: Studio): Promise<void> {
  // The buttons that `npm start` turns on. Nobody presses them here.
  const control = {
    CONTROL_URL: `http://127.0.0.1:${await freePort()}/`,
    CONTROL_SECRET: '0'.repeat(64),
  }
  await using cluster = await RaftCluster.start({ env: { ...TIMERS, ...control, FAULTS: 'true' } })
  const first = await cluster.leader()
  const began = performance.now()
  // The timeline shows one minute, so the events are spread over it.
  const untilSecond = (second: number): Promise<void> =>
    setTimeout(Math.max(0, began + second * 1000 - performance.now()))
  const [shown, away] = cluster.followers(first)
  if (shown === undefined || away === undefined) throw new Error('no followers')
  const url = `http://127.0.0.1:${shown.httpPort}/`
  const [light, dark] = [await open(url), await open(url, 'dark')]
  await fill(first)
  await untilSecond(22)
  await first.child.end('SIGKILL')
  const second = await cluster.leader()
  await vote(second)
  await untilSecond(35)
  first.child.start()
  await cluster.leader()
  const victim = second === away ? cluster.followers(second).find((node) => node !== shown) : away
  await untilSecond(47)
  await victim?.child.end('SIGKILL')
  await untilSecond(53)
  for (const tab of [light, dark]) {
    await tab.page.locator(`[data-testid=node-${victim?.id}][data-knowledge=stale]`).waitFor()
    await tab.page.getByRole('button', { name: 'Logs', exact: true }).click()
    await vote(second)
    await tab.until('all that are heard are in step', IN_STEP)
  }
  await shoot(light, 'raft-light')
  await shoot(dark, 'raft-dark')
  await light.page.getByRole('tab', { name: 'Queue' }).click()
  await light.page.getByTestId('played').nth(2).waitFor()
  await shoot(light, 'raft-queue-light')
}

async function fill(node: Node): Promise<void> {
  for (const [at, [title, artist]] of TRACKS.entries()) {
    const track = { id: String(100 + at), title, artist, duration: 150 + at * 7 }
    await node.call('queue', 'AddTrack', track)
  }
  for (const [id, votes] of [
    [104, 3],
    [108, 2],
    [101, 1],
  ] as const) {
    for (let at = 0; at < votes; at += 1)
      await node.call('queue', 'VoteTrack', { id: String(id), up: true })
  }
  for (let at = 0; at < 3; at += 1) await node.call('queue', 'PlayNext')
}

async function vote(node: Node): Promise<void> {
  for (const id of ['105', '105', '110']) await node.call('queue', 'VoteTrack', { id, up: true })
}
