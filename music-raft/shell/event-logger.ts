import { type Clock, systemClock } from '../../common/clock.ts'
import type { Logger } from '../../common/process/logger.ts'
import { RateLimiter } from '../../common/rate-limiter.ts'
import type { Entry, Message, NodeId } from '../raft/messages.ts'
import type { RaftEvent, TransferOutcome } from '../raft/ready.ts'
import {
  describeRejection,
  listNodes,
  PRE_VOTE_FAILED,
  voteName,
  WHY_FOLLOWER,
  WHY_VOTE,
} from './message-words.ts'
import type { Observer } from './observer.ts'

/** How a transfer of leadership ended. */
export const TRANSFER_ENDED: Readonly<Record<TransferOutcome, string>> = {
  transferred: 'another node leads now',
  transferTimeout: 'the other node did not take it over in time',
  targetUnreachable: 'the other node cannot be reached',
  superseded: 'a newer transfer took its place',
  leadershipLost: 'this node lost its leadership before',
}

/**
 * At most this many log lines about ignored messages in this time. Otherwise a non-member could fill the disk.
 */
const MAX_IGNORED = 10
const IGNORED_WINDOW_MS = 10_000
/** The same for rejected entries, of which a healthy node can have a few at once. */
const MAX_REJECTED = 50

/** Writes the log lines about what happens in the core. */
export class EventLogger implements Observer {
  readonly #log: Logger
  readonly #id: NodeId
  readonly #clock: Pick<Clock, 'now'>
  readonly #ignored = new RateLimiter(MAX_IGNORED, IGNORED_WINDOW_MS)
  readonly #rejected = new RateLimiter(MAX_REJECTED, IGNORED_WINDOW_MS)
  readonly #hadEntries: (id: NodeId) => boolean
  /** For each node that catches up from an empty disk: whether it is known to have lost one. */
  readonly #lostDisk = new Map<NodeId, boolean>()
  /** Whether the last TimeoutNow came from `campaign` in endpoint.ts, and not from a leader. */
  #isOwnTimeoutNow = false
  #isPreCandidate = false

  /**
   * `hadEntries`: whether a node that begins with an empty disk is known to have had entries before. If not, it may just
   * be late or new. Both wait with their votes, so this only chooses the log message.
   */
  constructor(
    log: Logger,
    id: NodeId,
    clock: Pick<Clock, 'now'> = systemClock,
    hadEntries: (id: NodeId) => boolean = () => false,
  ) {
    this.#hadEntries = hadEntries
    this.#log = log
    this.#id = id
    this.#clock = clock
  }

  /** One line stands for all the entries, and names the last one. */
  appended(entries: readonly Entry[]): void {
    const last = entries.at(-1)
    if (last === undefined || !this.#log.isLevelEnabled('info')) return
    const { index, command, term } = last
    const count = entries.length
    const what = count === 1 ? command : `${count} entries from log[${index - count + 1}] on`
    this.#log.info(
      { index, command, term, entries: count, details: `${what}, term ${term}` },
      `Node ${this.#id} Leader appended log[${index}]`,
    )
  }

  received(message: Message): void {
    if (message.type === 'TimeoutNow') this.#isOwnTimeoutNow = message.onRequest === true
  }

  /** Responses have no log lines, except those that reject entries. */
  sent(message: Message): void {
    if (message.type !== 'AppendEntriesResponse' || message.success) return
    if (!this.#log.isLevelEnabled('info') || !this.#rejected.allows(this.#clock.now())) return
    const { to, term, conflictIndex, conflictTerm } = message
    const more = this.#rejected.takeSuppressed()
    const details =
      describeRejection(message) +
      (more === 0 ? '' : `; ${more} rejections before this one were not logged`)
    const rpc = { peer: String(to), rpc: 'AppendEntries', direction: 'reply' }
    this.#log.info(
      { ...rpc, term, conflictIndex, conflictTerm, details },
      `Node ${this.#id} rejects AppendEntries from Node ${to}`,
    )
  }

  applied({ index, command, term }: Entry): void {
    if (!this.#log.isLevelEnabled('info')) return
    this.#log.info(
      { index, command, term },
      `Node ${this.#id} Applying log[${index}] cmd=${command}`,
    )
  }

  event(event: RaftEvent): void {
    if (event.kind === 'committed') {
      this.#logCommitted(event)
      return
    }
    const node = `Node ${this.#id}`
    const log = this.#log
    switch (event.kind) {
      case 'electionTimeout':
        log.info(
          { term: event.term, preVote: true, details: 'a pre-vote comes first' },
          `${node} Election Timeout. Becoming CANDIDATE.`,
        )
        break
      case 'leaderSuspected':
        log.info(
          { peer: String(event.leaderId), term: event.term },
          `${node} suspects that its leader, Node ${event.leaderId}, is down, and shortens its election timeout · FAST_FAILOVER: the connection broke, and a new one got no answer`,
        )
        break
      case 'becameLeader':
        log.info(
          { term: event.term },
          `${node} Won election and became LEADER for term ${event.term}`,
        )
        break
      case 'roleChanged':
        this.#logRole(event)
        break
      case 'leaderChanged':
        if (event.leaderId !== null) {
          log.info(
            { term: event.term },
            `${node} follows Node ${event.leaderId} in term ${event.term}`,
          )
        }
        break
      case 'voteCast': {
        const { candidateId, term, preVote, granted, reason } = event
        const vote = voteName(preVote)
        const does = granted ? 'gives its' : 'refuses its'
        log.info(
          { peer: String(candidateId), term, granted },
          `${node} ${does} ${vote} to Node ${candidateId} for term ${term} · ${WHY_VOTE[reason]}`,
        )
        break
      }
      case 'voteReceived': {
        const { from, term, preVote, granted } = event
        const vote = voteName(preVote)
        const does = granted ? 'gets the' : 'does not get the'
        log.debug({ peer: String(from), term }, `${node} ${does} ${vote} of Node ${from}`)
        break
      }
      default:
        this.#logOther(event)
    }
  }

  /** Only the leader decides what is committed. The others show it when they apply the entry. */
  #logCommitted({ index, term, storedOn }: Extract<RaftEvent, { kind: 'committed' }>): void {
    if (storedOn === undefined || !this.#log.isLevelEnabled('info')) return
    this.#log.info(
      { index, term, storedOn, details: `stored on ${listNodes(storedOn)}` },
      `Node ${this.#id} Advanced commit_index -> ${index}`,
    )
  }

  #logRole(event: Extract<RaftEvent, { kind: 'roleChanged' }>): void {
    const { role, term, leaderId, reason } = event
    const node = `Node ${this.#id}`
    const hasPreVoteFailed = reason === 'lost' && this.#isPreCandidate
    this.#isPreCandidate = role === 'preCandidate'
    if (role === 'follower') {
      const whom = leaderId === null ? '' : `, follows Node ${leaderId}`
      const why = hasPreVoteFailed ? PRE_VOTE_FAILED : WHY_FOLLOWER[reason]
      this.#log.info(
        { term, reason },
        `${node} Transition to FOLLOWER term=${term} · ${why}${whom}`,
      )
    } else if (role === 'preCandidate') {
      this.#log.info({ term }, `${node} asks whether it would win term ${term + 1} · §9.6`)
    } else if (role === 'candidate') {
      const text = `${node} Transition to CANDIDATE term=${term}`
      if (reason !== 'transfer') this.#log.info({ term }, text)
      else if (this.#isOwnTimeoutNow)
        this.#log.info({ term, details: 'on request, without a pre-vote' }, text)
      else this.#log.info({ term }, `${text} · ${WHY_FOLLOWER.transfer}`)
    }
  }

  #logOther(event: RaftEvent): void {
    const node = `Node ${this.#id}`
    const log = this.#log
    switch (event.kind) {
      case 'truncated':
        log.info(
          { index: event.from },
          `${node} drops log[${event.from}] and later · §3.5 conflict`,
        )
        break
      case 'configChanged': {
        const { configuration, committed, index } = event
        const ids = (members: readonly { id: NodeId }[]) => members.map(({ id }) => id).join(',')
        const learners = ids(configuration.learners)
        log.info(
          { index, committed },
          `${node} membership at log[${index}] ${committed ? 'committed' : 'in force'}: voters ${ids(configuration.voters)}${learners === '' ? '' : `, learners ${learners}`}`,
        )
        break
      }
      case 'peerState':
        log.debug(`${node} sends entries to Node ${event.peer} in the state ${event.state}`)
        break
      case 'snapshotInstalled':
        log.info({ index: event.index }, `${node} installs the snapshot up to log[${event.index}]`)
        break
      case 'compacted':
        log.info(
          { index: event.index },
          `${node} took a snapshot up to log[${event.index}]; the log begins at ${event.firstIndex}`,
        )
        break
      case 'transferStarted':
        log.info(`${node} hands leadership to Node ${event.target} · §3.10`)
        break
      case 'transferEnded':
        log.info(
          `${node} ends the transfer of leadership to Node ${event.target}: ${TRANSFER_ENDED[event.outcome]}`,
        )
        break
      case 'recovering':
        this.#logRecovering(event.id)
        break
      case 'recovered':
        this.#logRecovered(event.id)
        break
      case 'followerLostEntries':
        log.error(
          `${node} finds that Node ${event.peer} lacks entries up to log[${event.matchIndex}], although it had confirmed them: its disk has lost data; stop Node ${event.peer} and start it with an empty DATA_DIR`,
        )
        break
      case 'messageIgnored':
        this.#logIgnored(event)
        break
      default:
    }
  }

  #logRecovering(id: NodeId): void {
    const hasLost = this.#hadEntries(id)
    this.#lostDisk.set(id, hasLost)
    const hears = `Node ${this.#id} hears that Node ${id}`
    const waits = `Node ${id} does not vote until it has caught up`
    if (hasLost) this.#log.warn(`${hears} lost its disk: ${waits}`)
    else this.#log.info(`${hears} began with an empty disk: ${waits}`)
  }

  #logRecovered(id: NodeId): void {
    const hasLost = this.#lostDisk.get(id) ?? this.#hadEntries(id)
    this.#lostDisk.delete(id)
    const how = hasLost ? 'after losing its disk, and votes again' : 'from an empty disk'
    this.#log.info(`Node ${this.#id} hears that Node ${id} caught up ${how}`)
  }

  #logIgnored({ type, from, reason }: Extract<RaftEvent, { kind: 'messageIgnored' }>): void {
    if (!this.#ignored.allows(this.#clock.now())) return
    const more = this.#ignored.takeSuppressed()
    const others = more === 0 ? '' : `, and ignored ${more} others since it last said so`
    this.#log.warn(`Node ${this.#id} ignores ${type} from Node ${from} · ${reason}${others}`)
  }
}
