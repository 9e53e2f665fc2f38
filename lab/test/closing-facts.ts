// What each closing text claims. The facts come from the disks and the messages of the nodes, and not from the events or
// the queries that the lessons use.
import assert from 'node:assert/strict'
import type { Message } from '../../music-raft/raft/messages.ts'
import type { CommitMessage, CommitTypes, ParticipantView } from '../commit/types.ts'
import type { RaftTypes, RaftView } from '../raft/raft-process.ts'
import { costOf } from '../replicated/cost.ts'
import type { ReplicatedTypes } from '../replicated/types.ts'
import type { Run } from '../run/run.ts'
import { sentAt } from '../world/flight.ts'
import type { Types } from '../world/process.ts'
import { isOff } from '../world/recording.ts'

export function history<T extends Types>({ world }: Run<T>, node: string) {
  return world.recording.moments.get(node) ?? assert.fail(node)
}

export function last<T extends Types>(run: Run<T>, node: string, at = run.now) {
  return run.world.recording.moment(node, at) ?? assert.fail(node)
}

// Raft

export type RaftRun = Run<RaftTypes>

const indexOf = (view: RaftView, song: string) => view.log.find((cell) => cell.song === song)?.index
const has = (view: RaftView, song: string) => indexOf(view, song) !== undefined
export const disksWith = (run: RaftRun, song: string, at = run.now) =>
  run.world.names.filter((node) => has(last(run, node, at).view, song))

/** The first moment of each leader in each of its terms. */
export function reigns(run: RaftRun) {
  const all = run.world.names.flatMap((node) =>
    history(run, node).flatMap(({ at, view }, place, moments) =>
      view.role === 'leader' && moments[place - 1]?.view.role !== 'leader'
        ? { node, at, view }
        : [],
    ),
  )
  return all.sort((a, b) => a.at - b.at)
}

/** The first moment at which a node applied this song. */
export function calledSafe(run: RaftRun, song: string) {
  const all = run.world.names.flatMap((node) => {
    const found = history(run, node).find(
      ({ view }) => view.lastApplied >= (indexOf(view, song) ?? Infinity),
    )
    return found === undefined ? [] : { node, ...found }
  })
  return all.sort((a, b) => a.at - b.at)[0]
}

/** The nodes that lost this song while they ran. */
export function deleters(run: RaftRun, song: string) {
  return run.world.names.filter((node) =>
    history(run, node).some(({ view, health }, place, moments) => {
      const before = moments[place - 1]
      const hasRun = before !== undefined && !isOff(before.health) && !isOff(health)
      return hasRun && has(before.view, song) && !has(view, song) && view.log.length > 0
    }),
  )
}

export function arrived<Type extends Message['type']>(run: RaftRun, type: Type) {
  return run.world.recording.flights.flatMap(({ message, end }) =>
    message.type === type && end?.arrived
      ? { ...(message as Extract<Message, { type: Type }>), at: end.at }
      : [],
  )
}

export const songsOf = (run: RaftRun) =>
  run.actions.flatMap((each) =>
    each.kind === 'ask' && each.request.kind === 'add' ? { ...each, song: each.request.song } : [],
  )

/** The nodes of which the closing text says this. */
function namedBefore(run: RaftRun, what: string): readonly string[] {
  const [, list = ''] = new RegExp(`Nodes? ([\\d, and]+) ${what}`).exec(run.learned ?? '') ?? []
  return (list.match(/\d/g) ?? []).map((id) => `n${id}`)
}

function assertFiveWinsWithC(run: RaftRun): void {
  assert(reigns(run).some(({ node, view }) => node === 'n5' && view.log.at(-1)?.term === 3))
  assert(
    run.world.names
      .flatMap((node) => history(run, node))
      .some(({ at }) => disksWith(run, 'B', at).length >= 3),
  )
}

export const RAFT_FACTS: Readonly<Record<string, (run: RaftRun) => void>> = {
  elect(run) {
    const [{ node, view } = assert.fail('no leader')] = reigns(run)
    const voters = arrived(run, 'RequestVoteResponse').filter(
      ({ to, term, voteGranted, preVote }) =>
        `n${to}` === node && term === view.term && voteGranted && !preVote,
    )
    assert(voters.length >= 2)
  },
  'one-write'(run) {
    const [{ song, at, node } = assert.fail('no song')] = songsOf(run).filter(({ song }) =>
      calledSafe(run, song),
    )
    const safe = calledSafe(run, song) ?? assert.fail()
    assert.equal(safe.node, node)
    assert(safe.at - at < 4 * 160, 'one round trip')
    const index = indexOf(safe.view, song) ?? 0
    assert.equal(
      safe.view.peers.filter(({ id, matchIndex }) => `n${id}` !== node && matchIndex >= index)
        .length,
      2,
    )
    for (const each of run.world.names) {
      const { view } = last(run, each)
      assert.deepEqual([view.term, view.commitIndex >= index], [safe.view.term, true])
    }
  },
  'lose-no-song'(run) {
    const safe = songsOf(run).flatMap(({ song }) => ({
      song,
      at: calledSafe(run, song)?.at ?? Infinity,
    }))
    const next = reigns(run).at(-1) ?? assert.fail()
    const before = safe.filter(({ at }) => at < next.at)
    assert(before.length > 0 && before.every(({ song }) => has(next.view, song)))
  },
  'split-vote'(run) {
    const [{ node, view, at } = assert.fail('no leader')] = reigns(run)
    const asked = arrived(run, 'RequestVote').filter(
      ({ preVote, term }) => !preVote && term < view.term,
    )
    assert(
      asked.some((a) => asked.some((b) => a.term === b.term && a.from !== b.from)),
      'two candidates',
    )
    const { at: since } =
      history(run, node).findLast((each) => each.at < at && each.view.role === 'preCandidate') ??
      assert.fail('no timeout')
    assert(
      !run.actions.some(
        (each) => each.at >= since && each.at < at && each.kind === 'ask' && each.node === node,
      ),
    )
  },
  'split-vote off'(run) {
    assert(
      reigns(run).some((a, _, all) =>
        all.some((b) => a.node !== b.node && a.view.term === b.view.term),
      ),
    )
  },
  'cut-off-leader'(run) {
    const alone =
      songsOf(run).findLast(({ song }) => disksWith(run, song).length === 1) ??
      assert.fail('no song on one disk')
    assert.equal(calledSafe(run, alone.song), undefined)
    assert(reigns(run).some(({ node, at }) => node !== alone.node && at > alone.at))
  },
  'cut-off-leader off'(run) {
    const isLost = ({ song }: { song: string }) => {
      const at = calledSafe(run, song)?.at ?? Infinity
      const unaware = reigns(run).filter(({ node }) =>
        history(run, node).every((each) => !has(each.view, song)),
      )
      return unaware.some((each) => each.at > at) && disksWith(run, song, at).length === 2
    }
    assert(songsOf(run).some(isLost))
  },
  'throw-away'(run) {
    for (const song of ['C', 'D']) {
      assert.deepEqual(
        [disksWith(run, song), deleters(run, song), calledSafe(run, song)],
        [[], ['n1'], undefined],
      )
    }
    assert(has(last(run, 'n1').view, 'B'))
    assert(
      arrived(run, 'AppendEntriesResponse').some(({ from, success }) => from === 1 && !success),
    )
  },
  'figure-8'(run) {
    assertFiveWinsWithC(run)
    assert.notDeepEqual(deleters(run, 'B'), [])
    assert.deepEqual(namedBefore(run, 'threw'), deleters(run, 'B'))
    assert.deepEqual([calledSafe(run, 'B'), run.world.recording.violations], [undefined, []])
  },
  'figure-8 off'(run) {
    assertFiveWinsWithC(run)
    assert.notEqual(calledSafe(run, 'B'), undefined)
    const named = (what: string) => namedBefore(run, what)
    const stopped = run.world.names.filter((node) => last(run, node).health === 'stopped')
    assert.deepEqual([named('threw'), named('had heard')], [deleters(run, 'B'), stopped])
    assert.notDeepEqual([...named('threw'), ...stopped], [])
  },
  'figure-8-commit'(run) {
    assert.deepEqual(
      [deleters(run, 'C'), deleters(run, 'B'), disksWith(run, 'C')],
      [['n5'], [], []],
    )
    assert(has(last(run, 'n5').view, 'B'))
    assert.equal(calledSafe(run, 'B')?.view.term, 4)
    const starred = run.world.names.filter((node) =>
      history(run, node).some(({ view }) => view.log[2]?.term === 4),
    )
    assert(starred.length >= 3)
    const refusals = run.world.recording.flights.filter(
      ({ message, to }) =>
        message.type === 'RequestVoteResponse' && to === 'n5' && !message.voteGranted,
    )
    assert(refusals.some(({ from }) => starred.includes(from)))
  },
}

// Two-phase commit

export type CommitRun = Run<CommitTypes> | Run<ReplicatedTypes>
export const wide = (run: CommitRun) => run as Run<ReplicatedTypes>

export const NODES = ['n1', 'n2', 'n3']
const picturesOf = (run: CommitRun, node: string, at = run.now) =>
  (last(wide(run), node, at).view as ParticipantView).pictures
export const keepers = (run: CommitRun, picture: string) =>
  NODES.filter((node) => picturesOf(run, node).includes(picture))

export function messages<Kind extends CommitMessage['kind']>(run: CommitRun, kind: Kind) {
  return wide(run).world.recording.flights.flatMap((flight) => {
    const { message, from, to, end } = flight
    if (!('kind' in message) || message.kind !== kind || !end?.arrived) return []
    return {
      ...(message as Extract<CommitMessage, { kind: Kind }>),
      sender: from,
      to,
      sent: sentAt(flight),
      at: end.at,
    }
  })
}

/** When this record was first on the node's disk. An abort counts at once, because no node waits for that record. */
export function wrote(run: CommitRun, node: string, id: string, type: string): number | undefined {
  return history(wide(run), node).find(({ view }) =>
    view.records.some(
      (each) =>
        each.transactionId === id && each.type === type && (each.isDurable || type === 'abort'),
    ),
  )?.at
}

const writers = (run: CommitRun, id: string, type: string) =>
  run.world.names.filter((node) => wrote(run, node, id, type) !== undefined)

/** Fails unless the facts hold for one of the transactions. */
export function forOne(run: CommitRun, facts: (id: string, picture: string) => void): void {
  const errors = new Map(
    messages(run, 'VoteRequest').map(({ transactionId, filename }) => {
      try {
        facts(transactionId, filename)
        return [transactionId, null]
      } catch (error) {
        return [transactionId, error]
      }
    }),
  )
  if (![...errors.values()].includes(null))
    throw [...errors.values()].at(-1) ?? new Error('no transaction')
}

function assertTwoIsFull(run: CommitRun, id: string): void {
  const votes = messages(run, 'Vote').filter(
    ({ transactionId, sender }) => transactionId === id && sender === 'n2',
  )
  assert(votes.some(({ vote }) => !vote.granted && vote.reason === 'DISK_FULL'))
}

/** The decisions that have reached a node. */
export function heard(run: CommitRun, node: string, id: string) {
  const replies = messages(run, 'DecisionReply').filter(({ answer }) =>
    ['commit', 'abort'].includes(answer),
  )
  return [...messages(run, 'GlobalCommit'), ...messages(run, 'GlobalAbort'), ...replies]
    .filter(({ to, transactionId }) => to === node && transactionId === id)
    .sort((a, b) => a.at - b.at)
}

export const COMMIT_FACTS: Readonly<Record<string, (run: CommitRun) => void>> = {
  'all-say-yes': (run) =>
    forOne(run, (id, picture) => {
      assert.deepEqual([picture, keepers(run, 'sun')], ['sun', []])
      assert.deepEqual(
        [writers(run, id, 'prepare'), writers(run, id, 'commit')],
        [NODES, ['c', ...NODES]],
      )
    }),
  'one-no': (run) =>
    forOne(run, (id, picture) => {
      assertTwoIsFull(run, id)
      assert.deepEqual(
        [keepers(run, picture), writers(run, id, 'commit'), wrote(run, 'c', id, 'abort')],
        [NODES, [], undefined],
      )
    }),
  'one-no off': (run) =>
    forOne(run, (id, picture) => {
      assertTwoIsFull(run, id)
      assert.deepEqual(
        [keepers(run, picture), writers(run, id, 'commit')],
        [['n2'], ['c', 'n1', 'n3']],
      )
    }),
  'in-doubt': (run) =>
    forOne(run, (id) => {
      assert.deepEqual(
        [writers(run, id, 'prepare'), writers(run, id, 'commit'), keepers(run, 'sun')],
        [NODES, [], NODES],
      )
      const { at: back } =
        history(wide(run), 'c').findLast(({ health }) => isOff(health)) ?? assert.fail()
      assert(back > (wrote(run, 'n1', id, 'prepare') ?? Infinity))
      const told = NODES.map((node) => heard(run, node, id)[0] ?? assert.fail(node))
      assert(told.every(({ kind, sent }) => kind === 'DecisionReply' && sent > back))
      assert(told.some(({ sender }) => sender === 'c'))
    }),
  'in-doubt off': (run) =>
    forOne(run, (id) => {
      const deleted = writers(run, id, 'commit').filter((node) => NODES.includes(node))
      assert(
        deleted.some(
          (node) => heard(run, node, id).length > 0 && !keepers(run, 'sun').includes(node),
        ),
      )
      const hasGuessed = (node: string) =>
        (wrote(run, node, id, 'abort') ?? Infinity) < (heard(run, node, id)[0]?.at ?? Infinity)
      assert(keepers(run, 'sun').some(hasGuessed))
    }),
  'three-coordinators'(run) {
    const {
      messages: count = 0,
      messageDelays = 0,
      forcedWrites = 0,
    } = costOf(wide(run).world.recording, run.now) ?? {}
    assert(count > 12 && messageDelays > 4 && forcedWrites > 7, 'the bill')
    forOne(run, (id) => {
      const [{ sender: dead } = assert.fail()] = messages(run, 'VoteRequest').filter(
        ({ transactionId }) => transactionId === id,
      )
      assert.deepEqual(writers(run, id, 'prepare'), NODES)
      for (const node of NODES) {
        const [{ sender, kind } = assert.fail(node)] = heard(run, node, id)
        assert.notEqual(sender, dead)
        if (run.learned?.includes('Each node asked')) assert.equal(kind, 'DecisionReply')
        assert.equal(
          (last(wide(run), node).view as ParticipantView).locks.some(([, by]) => by === id),
          false,
        )
      }
    })
  },
  'three-coordinators off': (run) =>
    forOne(run, (id) => {
      const deletedAt = wrote(run, 'n1', id, 'commit') ?? assert.fail('node 1 has not deleted')
      const words = keepers(run, 'sun').flatMap((node) => heard(run, node, id))
      const wrong =
        words.find((each) => each.kind === 'DecisionReply' && each.answer === 'abort') ??
        assert.fail()
      assert(
        deletedAt <= wrong.at && (wrote(run, wrong.sender, id, 'commit') ?? Infinity) < wrong.sent,
      )
    }),
}
