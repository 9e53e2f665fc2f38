import type { CoordinatorInput, CoordinatorRecord, CoordinatorState } from './coordinator-io.ts'
import type { DeliveryTiming } from './delivery.ts'
import { isFenced, type Judged, judgeReply } from './handshake.ts'
import { type Incarnation, Lineage, type LogPosition } from './lineage.ts'
import type { DecisionRequest, Hello, HelloReply, NodeName } from './messages.ts'

/** The fields of Hello that differ from one participant to the next. */
export type HelloAbout = Pick<Hello, 'supersedes' | 'judged' | 'known'>

type HelloReplyInput = Extract<CoordinatorInput, { kind: 'helloReply' }>

/** What this incarnation of the coordinator knows about a participant. */
interface Handshake {
  /** The participant's incarnation, while it accepts this one of the coordinator. Null: it needs a handshake. */
  incarnation: Incarnation | null
  /** Its last reply to Hello. Null: it has not replied since this coordinator started. */
  reply: HelloReply | null
  /** The id of its log, if it has ever accepted this incarnation of the coordinator. */
  acceptedBy: Incarnation | null
  /** Its current log position. */
  end: LogPosition | null
  /** Its log position at the last commit of both. Null: there was none. */
  committed: LogPosition | null
  /** The incarnation in `committed` as the decision log has it. */
  recorded: Incarnation | null
  /** Why it could not be reached the last time. */
  lastError: string
  /** When to resend Hello if it does not reply, and the backoff after that. */
  nextAt: number
  delay: number
}

/**
 * The coordinator's part in the handshake, which handshake.ts explains: when to send Hello, who has accepted this
 * incarnation, and the log position of each participant at its last commit.
 */
export class Fencing {
  readonly lineage: Lineage
  /** Whether the participants rely on another disk, or on a later incarnation. Then this one begins no transactions. */
  fenced = false
  readonly #participants: ReadonlyMap<NodeName, Handshake>
  readonly #timing: DeliveryTiming
  /** At least this many records are durable when the shell executes the next output. */
  #durablePosition = 0

  constructor(
    names: readonly NodeName[],
    state: CoordinatorState | null,
    now: number,
    timing: DeliveryTiming,
  ) {
    this.lineage = new Lineage(state?.lineage ?? null)
    this.#timing = timing
    const committed = new Map(state?.lastCommits)
    this.#participants = new Map(
      names.map((name) => [
        name,
        {
          incarnation: null,
          reply: null,
          acceptedBy: null,
          end: null,
          committed: committed.get(name) ?? null,
          recorded: committed.get(name)?.incarnation ?? null,
          lastError: 'it was not heard',
          nextAt: now,
          delay: timing.first,
        },
      ]),
    )
  }

  /** Applies a record of the decision log. Forced: it and all before it are durable from now on. */
  apply(record: CoordinatorRecord, forced: boolean): void {
    if (record.type === 'start') this.lineage.begin(record.incarnation)
    this.lineage.count()
    if (forced) this.#durablePosition = this.lineage.end.position
    const participant =
      record.type === 'participant' ? this.#participants.get(record.node) : undefined
    if (record.type !== 'participant' || participant === undefined) return
    participant.committed = record.logPosition
    participant.recorded = record.logPosition.incarnation
  }

  /** What a checkpoint has to hold. */
  snapshot(): Pick<CoordinatorState, 'lineage' | 'lastCommits'> {
    const lastCommits = [...this.#participants].flatMap(([name, { committed }]) =>
      committed === null ? [] : [[name, committed] as const],
    )
    return { lineage: this.lineage.snapshot(), lastCommits }
  }

  /** The durable position of the decision log. */
  get logPosition(): LogPosition {
    return { ...this.lineage.end, position: this.#durablePosition }
  }

  /** Whether nothing was ever committed with this log. */
  get #isNew(): boolean {
    return [...this.#participants.values()].every(({ committed }) => committed === null)
  }

  /** Whether the cluster is not new. If this log is, only the participants know. */
  get hasHistory(): boolean {
    const saysSo = ({ reply }: Handshake) => reply?.committed != null || reply?.isFilled
    return !this.#isNew || [...this.#participants.values()].some(saysSo)
  }

  /** The incarnation of a participant that has accepted this coordinator. Null: only Hello may be sent to it. */
  incarnationOf(name: NodeName): Incarnation | null {
    return this.#participants.get(name)?.incarnation ?? null
  }

  /** Whether all participants have accepted this incarnation. */
  get allAccepted(): boolean {
    return [...this.#participants.values()].every(({ incarnation }) => incarnation !== null)
  }

  /** Restarts the handshake, because the connection is new or the participant no longer accepts this incarnation. */
  restartHandshake(name: NodeName, now: number, lastError = ''): void {
    const participant = this.#participants.get(name)
    if (participant === undefined) return
    participant.incarnation = null
    if (lastError !== '') participant.lastError = lastError
    participant.nextAt = now
    participant.delay = this.#timing.first
  }

  /** Why this participant was not asked for its vote, in words for the client. */
  whyNotAsked(name: NodeName): string {
    const unanswered = this.#unanswered
    return unanswered.length === 0 || unanswered.includes(name)
      ? (this.#participants.get(name)?.lastError ?? '')
      : `not asked: the coordinator has started and must first hear from ${unanswered.join(', ')}`
  }

  /** The participants that have not answered since the start. */
  get #unanswered(): readonly NodeName[] {
    return [...this.#participants].flatMap(([name, { reply }]) => (reply === null ? [name] : []))
  }

  /** The participants to send Hello to now, and the fields of Hello that concern each. */
  *dueHandshakes(now: number): Generator<readonly [NodeName, HelloAbout]> {
    if (this.fenced || this.lineage.incarnation === '') return
    const allAnswered = this.#unanswered.length === 0
    for (const [name, participant] of this.#participants) {
      if (participant.incarnation !== null || participant.nextAt > now) continue
      participant.nextAt = now + participant.delay
      participant.delay = Math.min(participant.delay * 2, this.#timing.most)
      const { reply, committed: known } = participant
      if (reply === null || !allAnswered) yield [name, { supersedes: null, known }]
      else yield [name, { supersedes: reply.accepted?.incarnation ?? '', judged: reply.log, known }]
    }
  }

  /** Those fields for a participant that has accepted this incarnation already. */
  helloForAccepted(name: NodeName): HelloAbout {
    return {
      supersedes: this.lineage.incarnation,
      known: this.#participants.get(name)?.committed ?? null,
    }
  }

  /** A participant has replied to Hello. Returns whether it has just accepted this incarnation. */
  onHelloReply(input: HelloReplyInput, now: number): boolean {
    const { from, helloReply: reply } = input
    const participant = this.#participants.get(from)
    if (participant === undefined) return false
    if (isOutdated(input, participant.committed)) {
      participant.nextAt = now
      return false
    }
    const wasUnanswered = participant.reply === null
    const previous = participant.incarnation
    participant.reply = reply
    if (this.#judge(participant)?.verdict === 'accepted') {
      participant.incarnation = reply.log.incarnation
      participant.acceptedBy = reply.log.log
      if (previous === participant.incarnation) return false
      if (participant.end?.incarnation !== reply.log.incarnation) participant.end = reply.log
      this.updateLogEnd(from, reply.log.position)
      return true
    }
    participant.incarnation = null
    this.fenced ||= isFenced([...this.#participants.values()].map((each) => this.#judge(each)))
    if (wasUnanswered && this.#unanswered.length === 0) {
      // It was the last one to answer, so now all can be asked to accept this incarnation.
      for (const each of this.#participants.values()) each.nextAt = now
    }
    return false
  }

  /** Null: it has not replied. */
  #judge({ reply, committed: known, acceptedBy }: Handshake): Judged | null {
    if (reply === null) return null
    const { lineage } = this
    const verdict = judgeReply({ lineage, hasCommits: !this.#isNew, known, acceptedBy }, reply)
    return { verdict, hasAcceptedThisLog: reply.accepted?.log === lineage.log }
  }

  /**
   * A vote or an Ack has arrived, with the log position of the incarnation `of`. By default that is the one which accepts
   * this coordinator: the shell reports a new connection before any reply on it, and no reply of an older one after that.
   */
  updateLogEnd(name: NodeName, position: number, of = this.incarnationOf(name)): void {
    const participant = this.#participants.get(name)
    if (participant?.end?.incarnation !== of || participant.end.position > position) return
    participant.end = { ...participant.end, position }
  }

  /** These participants have the vote on a commit on their disks, or the commit itself. */
  committed(names: readonly NodeName[]): void {
    for (const name of names) {
      const participant = this.#participants.get(name)
      if (participant !== undefined) participant.committed = participant.end
    }
  }

  /** Records to write before the next commit or its end, because participants have new disks or have restarted. */
  *unrecorded(): Generator<CoordinatorRecord> {
    for (const [node, { committed, recorded }] of this.#participants) {
      if (committed !== null && committed.incarnation !== recorded) {
        yield { type: 'participant', node, logPosition: committed }
      }
    }
  }

  /** The log positions of the participants at their last commit. */
  positions(names: readonly NodeName[]): readonly number[] {
    return names.map((name) => this.#participants.get(name)?.committed?.position ?? 0)
  }

  /** Notes such positions from the decision log. */
  advance(names: readonly NodeName[], positions: readonly number[]): void {
    names.forEach((name, index) => {
      const participant = this.#participants.get(name)
      const position = positions[index] ?? 0
      if (participant?.committed == null || position <= participant.committed.position) return
      participant.committed = { ...participant.committed, position }
    })
  }

  /**
   * The log position that goes with the answer "commit". A participant takes a decision only from the incarnation that
   * it has accepted. Until that is this one, the answer is given for the incarnation that wrote the commit record. So
   * the participant need not wait for the handshake, and from then on fences every copy that lacks the record.
   */
  commitPosition({ origin, from }: DecisionRequest): LogPosition {
    const { incarnation } = this.lineage
    const accepted = this.#participants.get(from.name)?.reply?.accepted?.incarnation
    if (origin === null || [origin.incarnation, accepted].includes(incarnation))
      return this.logPosition
    return this.lineage.endOf(origin.incarnation) ?? this.logPosition
  }

  /**
   * Whether a transaction without a record is aborted. Until all participants have accepted this incarnation, a
   * missing participant may be the only one that knows of a commit which is missing in this log. This costs little,
   * because nothing can commit without that participant anyway.
   */
  hasAllRecords({ origin, from }: DecisionRequest): boolean {
    if (origin === null) return true
    const { log, incarnation } = this.lineage
    if (this.fenced || origin.log !== log || this.incarnationOf(from.name) !== from.incarnation)
      return false
    return (
      origin.incarnation === incarnation ||
      [...this.#participants.values()].every(({ acceptedBy }) => acceptedBy !== null)
    )
  }
}

/**
 * A participant may vote yes and restart, and its vote may decide a commit while the new Hello is in flight. Then it has
 * not checked that its disk has this vote (P1 to P3), so it must be asked again.
 */
function isOutdated(
  { helloReply: { log }, known }: HelloReplyInput,
  committed: LogPosition | null,
): boolean {
  if (known === undefined || committed === null) return false
  if (committed.incarnation === log.incarnation) return false
  return known?.incarnation !== committed.incarnation || known.position < committed.position
}
