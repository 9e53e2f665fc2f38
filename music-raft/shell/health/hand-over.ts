import { isVoter } from '../../raft/configuration.ts'
import type { NodeId } from '../../raft/messages.ts'
import type { HandOver, Input } from '../../raft/ready.ts'
import type { PeerStatus } from '../../raft/status.ts'
import { type Facts, isMajority } from './facts.ts'
import { troubleOf } from './overdue.ts'

// Would another leader do better? While a leader sends heartbeats, the others elect no new one, so it must go by
// itself. But an election costs time, and on slow disks or links it may never end. So a leader goes only when its work
// has stopped, and not because it is slow.

/**
 * For so many election timeouts the old leader does not campaign, because its long log would often let it win again.
 * Entries that are still in flight keep the followers from campaigning, so it waits longer for those.
 */
const ABSTAIN_ELECTIONS = { diskStalled: 0, unreachable: 2, commitStalled: 3 }
/** A small state pauses for long only on a busy machine, and is seldom worth a change of the leader. */
const MAX_PAUSE_MS = { small: 1000, large: 250 }
const LARGE_BYTES = 64 * 1024 * 1024
/**
 * Often all directories are moved at once, and each node looks at its own once a second. A successor that has not looked
 * yet would end this term and get no votes. Then no leader would serve reads and backups.
 */
const ALL_HAVE_LOOKED_MS = 2500

interface Transfer {
  readonly timeoutMs: number
  /** If all have refused, for example because they are in the same state, they are asked again after this time. */
  readonly retryMs: number
  readonly except: readonly NodeId[]
}

/** Why a leader that still replicates may be unfit to lead. */
interface Condition {
  readonly isDiskFull: boolean
  readonly hasDiverged: boolean
  /** For how long it has paused for a snapshot (`ReadyLoop.pause`), if writes wait. */
  readonly pausedMs: number
  /** For how long its data directory has been displaced. */
  readonly displacedMs: number
}

/** The orderly transfer (§3.10) that a leader should try. null: there is no need. */
export function transferOf(facts: Facts, condition: Condition): Transfer | null {
  const isDiskUnfit = condition.isDiskFull || condition.displacedMs >= ALL_HAVE_LOOKED_MS
  if (isDiskUnfit) return { timeoutMs: 5000, retryMs: 5000, except: [] }
  const { snapshot, peers } = facts.raft
  // A transfer blocks writes, and a follower in trouble would cost a failed election or a long transfer.
  const except = peers.filter((peer) => troubleOf(peer, facts) !== null).map(({ id }) => id)
  if (condition.hasDiverged) return { timeoutMs: 3000, retryMs: 3000, except }
  const maxPauseMs = MAX_PAUSE_MS[(snapshot?.size ?? 0) < LARGE_BYTES ? 'small' : 'large']
  return condition.pausedMs < maxPauseMs ? null : { timeoutMs: 1000, retryMs: 250, except }
}

/** What the core of a leader must be told now. `savingTicks`: how long the current write to the disk has taken. */
export function leaderInputs(facts: Facts, savingTicks: number): Input[] {
  if (facts.raft.role !== 'leader') return []
  const successors = majoritySide(facts)
  const isKnown = successors.join() === facts.raft.preferred.join()
  const inputs: Input[] = isKnown ? [] : [{ kind: 'prefer', successors }]
  const reason = whyStopped(facts, savingTicks)
  return reason === null ? inputs : [...inputs, handOver(reason, facts)]
}

export function handOver(reason: HandOver['reason'], { timing }: Facts): HandOver {
  const abstainTicks = ABSTAIN_ELECTIONS[reason] * timing.electionTimeoutMaxTicks
  return { kind: 'handOver', reason, abstainTicks }
}

function whyStopped(facts: Facts, savingTicks: number): HandOver['reason'] | null {
  if (savingTicks >= facts.deadlineTicks) return 'diskStalled'
  const active = activeVoters(facts)
  // A leader with a gray failure is better than none. A snapshot that is under way would have to begin again.
  const able = active.filter(({ state }) => state !== 'snapshot')
  const couldElect = isMajority(facts.raft, able.length) || active.some((it) => it.hearsCandidate)
  if (!couldElect) return null
  // Its disk lacks an entry that the followers stored in good time, so it alone is slow. But if disks stall in turn,
  // leadership would go round with the stall.
  if (facts.unsavedTicks >= facts.backoffTicks && !facts.isUnsettled) return 'diskStalled'
  const heard = active.filter(({ unheardTicks }) => unheardTicks < facts.backoffTicks)
  if (!isMajority(facts.raft, heard.length + 1)) return 'unreachable'
  return facts.uncommittedTicks >= facts.backoffTicks ? 'commitStalled' : null
}

/**
 * The followers on the side of the majority, who make the best successors. Usually they are those without trouble. But
 * if these are too few, the fault is on the leader's side, and they may share it.
 */
function majoritySide(facts: Facts): NodeId[] {
  const active = activeVoters(facts)
  const isSound = (follower: PeerStatus): boolean => troubleOf(follower, facts) === null
  const isLeaderSound = isMajority(facts.raft, active.filter(isSound).length + 1)
  return active.filter((follower) => isSound(follower) === isLeaderSound).map(({ id }) => id)
}

/** The followers that count for check quorum (§6.2). */
function activeVoters({ raft, timing }: Facts): PeerStatus[] {
  return raft.peers
    .filter(({ id, recovering }) => isVoter(raft.configuration, id) && !recovering)
    .filter((it) => (it.silentTicks ?? it.knownTicks) < timing.electionTimeoutMaxTicks)
}
