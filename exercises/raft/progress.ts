// What a Raft cluster must achieve when the faults have ended.

import { duration, reach } from '../simulation/goal.ts'
import type { LivenessPhase } from '../simulation/liveness-phase.ts'
import type { Node } from '../simulation/node.ts'
import type { RaftJudge } from './judge.ts'
import { ELECTION_PROGRESS, ELECTION_TIMER, REPLICATION_PROGRESS, REPORTED_ROLE } from './rules.ts'

type RaftPhase = LivenessPhase<RaftJudge>

/** So many commands may get lost, and so many leaders may fall, without any comment. */
const FREE_ATTEMPTS = 3
const MAX_SHORT_TERMS = 20
/** After faults, a back-off can make a tenure hours long, so work limits it. A flood is much work, and must have time to show first. */
const MAX_WORK_OF_TENURE = 20_000
const WORK_LIMIT_AFTER_MS = 30_000

/** Repairs the network, and then expects the goal. In every other run with faults, the largest minority stays down. */
export function healed(goal: (phase: RaftPhase) => unknown): (phase: RaftPhase) => void {
  return (phase) => {
    const { world, options } = phase
    const losesMinority = options.followsFaults && options.seed % 2 === 1
    const down = losesMinority ? world.ids.slice(0, Math.floor((world.ids.length - 1) / 2)) : []
    for (const id of down) world.node(id).condition = 'paused'
    const but = losesMinority
      ? `, but ${down.join(' and ')} ${down.length > 1 ? 'are' : 'is'} off`
      : ''
    phase.announce('n1', `from here on, the network works${but}`)
    goal(phase)
  }
}

function nodesUp({ world }: RaftPhase): readonly Node[] {
  return world.nodes.filter(({ condition }) => condition === 'up')
}

/** The leader whose term is known to all nodes that are up. */
function leaderOf(phase: RaftPhase): Node | null {
  const { judge } = phase.world
  const up = nodesUp(phase)
  const leader = up.find(({ id }) => judge.stateOf(id).role === 'leader')
  if (leader === undefined) return null
  const { term } = judge.stateOf(leader.id)
  return up.every(({ id }) => judge.stateOf(id).term === term) ? leader : null
}

/** `follower in term 0 on n1, n2; candidate in term 1 on n3`. */
function rolesOf(phase: RaftPhase): string {
  const nodesByRole = new Map<string, string[]>()
  for (const { id } of nodesUp(phase)) {
    const { role, term } = phase.world.judge.stateOf(id)
    const words = `${role} in term ${term}`
    nodesByRole.set(words, [...(nodesByRole.get(words) ?? []), id])
  }
  return [...nodesByRole].map(([words, ids]) => `${words} on ${ids.join(', ')}`).join('; ')
}

export function elects(phase: RaftPhase): Node | null {
  const isElected = reach(phase, {
    get rule() {
      const hasAnyActed = phase.steps.length > 0
      return hasAnyActed && !phase.world.judge.hasSeenElection ? REPORTED_ROLE : ELECTION_PROGRESS
    },
    slowAfterMs: 30_000,
    remedy:
      'Keep the election timeout at 3 s or less, and draw it anew for each election, from a range of T to 2T (§5.2).',
    isReached: () => leaderOf(phase) !== null,
    missing: () => `there is no leader whose term all know: state() answers ${rolesOf(phase)}`,
  })
  return isElected ? leaderOf(phase) : null
}

export function commits(phase: RaftPhase): boolean {
  if (elects(phase) === null) return false
  const { judge } = phase.world
  const up = nodesUp(phase)
  let last = { attempt: 0, name: '', term: 0 }
  return reach(phase, {
    rule: REPLICATION_PROGRESS,
    slowAfterMs: 15_000,
    remedy:
      'When a follower refuses entries, retry at once and not with the next heartbeat, and send many entries in one message (§5.3).',
    // A command may be lost when its leader is deposed.
    retry() {
      const leader = leaderOf(phase)
      if (leader === null) return
      const { term } = judge.stateOf(leader.id)
      if (last.attempt >= FREE_ATTEMPTS && term === last.term) return
      const request = judge.newRequest()
      last = { attempt: last.attempt + 1, name: request.name, term }
      phase.ask(leader, request)
    },
    isReached: () =>
      up.every(({ id }) => judge.lastApplied.get(id) === judge.committed.length) &&
      judge.committed.some(({ command }) => command === last.name),
    missing() {
      if (judge.committed.length === 0) {
        return `the client's command ${last.name} is not applied: no node has called io.apply`
      }
      const indexes = up.map(({ id }) => `${judge.lastApplied.get(id)} on ${id}`).join(', ')
      return `the client's command ${last.name} is not applied everywhere: the last index given to io.apply is ${indexes}`
    },
  })
}

/** A leader must outlast several election timeouts. The first election shows how long those are. */
export function keepsLeader(phase: RaftPhase): void {
  const { judge } = phase.world
  let leader = elects(phase)
  const tenureMs = Math.max(2_000, 5 * phase.now)
  for (let attempt = 1; leader !== null; attempt += 1) {
    const { id } = leader
    const { term } = judge.stateOf(id)
    const maxWork = phase.world.work + MAX_WORK_OF_TENURE
    const limitedFrom = phase.now + WORK_LIMIT_AFTER_MS
    const isTooCostly = () =>
      phase.options.followsFaults && phase.now > limitedFrom && phase.world.work > maxWork
    const hasFallen = () => judge.stateOf(id).term !== term
    phase.runUntil(tenureMs, () => hasFallen() || isTooCostly())
    if (!hasFallen()) return
    const text = `The network works, but none of ${attempt} leaders in a row lasts for ${duration(tenureMs)}.`
    if (attempt === MAX_SHORT_TERMS) return phase.world.fail(ELECTION_PROGRESS, text)
    if (attempt === FREE_ATTEMPTS) {
      phase.advice ??= `${text} Send heartbeats well within the shortest election timeout (§5.6).`
    }
    leader = elects(phase)
  }
}

/** An outdated node keeps sending. If its messages reset the election timers of the others, nobody is elected. */
export function electsDespiteOutdatedNode(phase: RaftPhase): void {
  phase.announce('n1', 'the network works')
  const outdated = elects(phase)
  if (outdated === null) return
  const limitMs = Math.max(15_000, 50 * phase.now)
  outdated.condition = 'paused'
  phase.announce(outdated.id, 'is paused, and misses a term and a command')
  const successor = commits(phase) ? elects(phase) : null
  if (successor === null) return
  successor.condition = 'paused'
  const isDeaf = phase.world.ids.length > 3
  outdated.condition = isDeaf ? 'deaf' : 'up'
  if (!isDeaf) outdated.random = { next: () => 0 }
  const handicap = isDeaf ? 'hears nothing' : 'Math.random() always gives it 0'
  phase.announce(outdated.id, `is back, but ${handicap}; the leader ${successor.id} is off`)
  if (phase.runUntil(limitMs, () => leaderOf(phase) !== null)) return
  phase.world.fail(ELECTION_TIMER, `After ${duration(limitMs)}, there is no new leader.`)
}
