import type { Clock } from '../../common/clock.ts'
import type { LogIndex, Message, Term } from '../raft/messages.ts'
import type { RaftNode } from '../raft/node.ts'
import type { Input, RaftEvent, Ready, Save } from '../raft/ready.ts'
import type { Status } from '../raft/status.ts'
import type { Observer } from './observer.ts'
import type { Peers } from './peers/peers.ts'
import type { Requests } from './requests.ts'
import type { StateMachine } from './state-machine.ts'
import type { Compactor } from './storage/compaction.ts'
import type { RaftStorage } from './storage/raft-storage.ts'

/** While a write to the disk takes less than this, inputs wait and share the next write (group commit). */
const GATHER_MS = 10
/**
 * The loop works for about this long. Then timers and sockets get their turn. So if there are many requests, the first
 * clients get their answers before the rest are applied.
 */
const TURN_MS = 1
/**
 * At most this many messages may wait for a save. On a full disk they can wait for days, so only the newest are kept.
 * Raft allows messages to be lost.
 */
const MOST_WAITING = 1000
/**
 * After a long pause, a member that does not lead counts at most this many ticks at once, so that it first hears the
 * heartbeats that have waited. The other missed ticks are left out.
 */
const MOST_TICKS = 2
/** The loop sleeps until so many ticks before an election. They come one by one, so that a heartbeat can still arrive. */
const LAST_TICKS = 5

export interface LoopParts<Outcome> {
  readonly core: RaftNode
  readonly storage: {
    readonly save: RaftStorage['save']
    readonly release: RaftStorage['release']
    readonly snapshot: Pick<RaftStorage['snapshot'], 'read' | 'discard'>
  }
  readonly machine: Pick<StateMachine<Outcome>, 'apply' | 'restore'>
  readonly compactor: Pick<Compactor, 'applied' | 'consider' | 'stop'>
  readonly peers: Pick<Peers, 'send'>
  readonly requests: Requests<Outcome>
  readonly observers: readonly Observer[]
  readonly clock: Clock
  readonly tickMs: number
  readonly heartbeatTicks: number
  fatal(error: unknown): void
}

interface OwedSave {
  readonly save: Save
  readonly send: Message[]
  /** Once this save is on disk, the log up to this index may be deleted. null: nothing may. */
  releaseTo: LogIndex | null
}

/** Entries to apply and requests to answer. */
interface OwedApply {
  readonly ready: Ready
  /** A snapshot, in pieces, that replaces the state first. null: the state stays. */
  readonly state: AsyncIterable<Uint8Array> | null
}

/**
 * The one loop of a member, which is one server of the cluster. It tells the core (`music-raft/raft`) what happened,
 * and then does what the core asks for in a `Ready`. It sends what need not wait for the disk, saves, and only then
 * sends the rest. It applies committed entries and answers without waiting for that save, because they are on the disk
 * already. Every other part talks to the core by `submit`, which never waits.
 */
export class Loop<Outcome> {
  readonly #core: RaftNode
  readonly #storage: LoopParts<Outcome>['storage']
  readonly #machine: LoopParts<Outcome>['machine']
  readonly #compactor: LoopParts<Outcome>['compactor']
  readonly #peers: LoopParts<Outcome>['peers']
  readonly #requests: Requests<Outcome>
  readonly #observers: readonly Observer[]
  readonly #clock: Clock
  readonly #tickMs: number
  readonly #heartbeatTicks: number
  readonly #fatal: (error: unknown) => void
  #inbox: Input[] = []
  #isScheduled = false
  #isStopped = false
  /** Saves that are not begun. */
  #saves: OwedSave[] = []
  /** The saves that are being written, as one write. */
  #saving: { readonly group: readonly OwedSave[]; readonly since: number } | null = null
  /** The next write begins as soon as the sockets have sent the messages before it. */
  #isSaveScheduled = false
  /** What remains to be applied, in order. While a snapshot is restored, the rest waits. */
  #applies: OwedApply[] = []
  #isRestoring = false
  /** The term that this member leads. null: it does not lead. */
  #leadsTerm: Term | null = null
  #hasToldLeading = false
  /** When the core gets its next ticks, at the latest. */
  #tickAt = Number.POSITIVE_INFINITY
  #cancelTick: () => void = () => undefined
  /** Until when the core knows the time. Null: the loop has not started. */
  #ticked: number | null = null
  #ticksDue = 0
  #idle: (() => void)[] = []

  constructor(parts: LoopParts<Outcome>) {
    this.#core = parts.core
    this.#storage = parts.storage
    this.#machine = parts.machine
    this.#compactor = parts.compactor
    this.#peers = parts.peers
    this.#requests = parts.requests
    this.#observers = parts.observers
    this.#clock = parts.clock
    this.#tickMs = parts.tickMs
    this.#heartbeatTicks = parts.heartbeatTicks
    this.#fatal = (error) => {
      this.#isStopped = true
      parts.fatal(error)
    }
  }

  start(): void {
    this.#ticked = this.#clock.now()
    this.#schedule()
  }

  get status(): Status {
    this.#passCalmTime() // the status says how long ago the others were heard
    return this.#core.status()
  }

  /** How long the present write to the disk has taken, in milliseconds. 0: there is none. */
  get savingForMs(): number {
    return this.#saving === null ? 0 : this.#clock.now() - this.#saving.since
  }

  /** A snapshot is being restored. Until it is complete, reads show the state before it. */
  get isRestoring(): boolean {
    return this.#isRestoring
  }

  readonly submit = (input: Input): void => {
    if (this.#isStopped) return
    this.#inbox.push(input)
    this.#schedule()
  }

  /** Finishes all writes to the disk, then takes no more inputs. */
  async stop(): Promise<void> {
    while (
      this.#saving !== null ||
      this.#inbox.length > 0 ||
      this.#isScheduled ||
      this.#isSaveScheduled
    ) {
      await new Promise<void>((resolve) => {
        if (this.#saving === null) this.#clock.soon(resolve)
        else this.#idle.push(resolve)
      })
    }
    this.#isStopped = true
    this.#cancelTick()
    await this.#compactor.stop()
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    // Not a microtask: all inputs of this turn of the event loop share one write.
    this.#clock.soon(() => {
      this.#isScheduled = false
      this.#turn()
    })
  }

  /** While the core only waits for a time, the loop sleeps until then. */
  #planTick(): void {
    const isBusy = this.#saving !== null || this.#requests.size > 0 || this.#isRestoring
    const ticks = isBusy ? 1 : this.#sleepTicks + 1
    const at = this.#clock.now() + ticks * this.#tickMs
    if (this.#isStopped || this.#ticked === null || this.#tickAt <= at) return
    this.#cancelTick()
    this.#tickAt = at
    this.#cancelTick = this.#clock.after(ticks * this.#tickMs, () => {
      this.#tickAt = Number.POSITIVE_INFINITY
      // A tick comes after the messages that have arrived. So a heartbeat among them still prevents an election.
      this.#clock.soon(() => this.#tick())
    })
  }

  /** So many ticks would change nothing now. */
  get #sleepTicks(): number {
    const { calmTicks } = this.#core
    return this.#leadsTerm === null ? Math.max(0, calmTicks - LAST_TICKS) : calmTicks
  }

  /** The core learns how much time has passed, as far as that changes nothing. */
  #passCalmTime(): void {
    if (this.#ticked === null) return
    const now = this.#clock.now()
    this.#ticksDue += (now - this.#ticked) / this.#tickMs
    this.#ticked = now
    const times = Math.min(Math.floor(this.#ticksDue), this.#sleepTicks)
    if (times === 0) return
    this.#ticksDue -= times
    this.#core.step({ kind: 'tick', times })
  }

  #tick(): void {
    if (this.#isStopped) return
    this.#passCalmTime()
    // On a busy machine timers come late. Without the missed ticks, the heartbeats of a leader would come late, too.
    const most = this.#leadsTerm === null ? MOST_TICKS : this.#heartbeatTicks
    for (let i = 0; i < most && this.#ticksDue >= 1; i += 1) {
      this.#inbox.push({ kind: 'tick' })
      this.#ticksDue -= 1
    }
    this.#ticksDue = Math.min(this.#ticksDue, 1)
    const now = this.#clock.now()
    this.#requests.expire(now)
    this.#turn()
    if (!this.#isRestoring) this.#compactor.consider(now)
    for (const observer of this.#observers) observer.ticked?.()
  }

  #turn(): void {
    if (this.#isStopped) return
    try {
      this.#passCalmTime()
      const inputs = this.#inbox
      this.#inbox = []
      for (const input of inputs) this.#step(input)
      // A slow disk must not silence the member. So after a while the loop goes on without waiting for the disk.
      if (this.#saving !== null && this.savingForMs < GATHER_MS) return
      const hasSent = this.#payWhatIsOwed()
      this.#saveWhatIsOwed(hasSent)
    } catch (error) {
      this.#fatal(error)
    } finally {
      this.#planTick()
    }
  }

  #step(input: Input): void {
    this.#core.step(input)
    if (input.kind !== 'receive') return
    const { message } = input
    for (const observer of this.#observers) observer.received?.(message)
    // The core did not take this snapshot, so its file is deleted.
    if (message.type === 'InstallSnapshot' && this.status.snapshot !== message.snapshot) {
      this.#storage.snapshot.discard(message.snapshot).catch(this.#fatal)
    }
  }

  /**
   * Does what the core asks for, but not for too long. A node that starts may have to apply hundreds of thousands of
   * entries. If it did that in one turn, no heartbeat could leave or arrive, and the others would elect a new leader.
   * Returns whether a message was sent.
   */
  #payWhatIsOwed(): boolean {
    const until = this.#clock.now() + TURN_MS
    let hasSent = false
    for (let ready = this.#core.ready(); ready !== null; ready = this.#core.ready()) {
      this.#pay(ready)
      hasSent ||= ready.sendNow.length > 0
      if (this.#clock.now() < until) continue
      this.#schedule()
      break
    }
    return hasSent
  }

  #pay(ready: Ready): void {
    for (const event of ready.events) this.#tell(event) // so that it is logged before the messages that follow from it
    this.#send(ready.sendNow)
    this.#oweSave(ready)
    // The file is opened now, because a newer snapshot may replace it before it is read.
    const state = ready.restore === null ? null : this.#storage.snapshot.read()
    // Told at once, although entries before it may wait for a snapshot: from now on the request may take effect.
    for (const answer of ready.answers) {
      if (answer.kind === 'accepted') this.#requests.answer(answer)
    }
    this.#applies.push({ ready, state })
    this.#applyWhatIsOwed()
  }

  /**
   * The messages in `send` leave only when this save and all earlier ones are on disk (§3.8). The old part
   * of the log is deleted only then, too: one of these saves may hold the snapshot that replaces it.
   */
  #oweSave({ save, send, releaseTo }: Ready): void {
    if (save !== null) {
      this.#saves.push({ save, send: [...send], releaseTo })
      return
    }
    const last = this.#saves.at(-1) ?? this.#saving?.group.at(-1)
    if (last === undefined) {
      this.#send(send)
      this.#release(releaseTo)
      return
    }
    last.send.push(...send)
    if (last.send.length > MOST_WAITING) last.send.splice(0, last.send.length - MOST_WAITING)
    last.releaseTo = releaseTo ?? last.releaseTo
  }

  #release(index: LogIndex | null): void {
    if (index !== null) this.#storage.release(index).catch(this.#fatal)
  }

  /**
   * A short write blocks the event loop, and with it the sockets. So the leader first lets the sockets send
   * the entries: then the followers write at the same time as the leader (dissertation §10.2.1).
   */
  #saveWhatIsOwed(hasSent: boolean): void {
    if (this.#saving !== null || this.#isSaveScheduled || this.#saves.length === 0) return
    if (!hasSent) {
      this.#save()
      return
    }
    this.#isSaveScheduled = true
    this.#clock.soon(() => {
      this.#isSaveScheduled = false
      if (!this.#isStopped) this.#save()
    })
  }

  /** Makes one write of all saves. */
  #save(): void {
    const group = this.#saves
    this.#saves = []
    this.#saving = { group, since: this.#clock.now() }
    this.#storage.save(group.map(({ save }) => save)).then(() => this.#saved(group), this.#fatal)
  }

  #saved(group: readonly OwedSave[]): void {
    this.#saving = null
    for (const { send, releaseTo } of group) {
      this.#send(send)
      this.#release(releaseTo)
    }
    const id = group.at(-1)?.save.id
    if (id !== undefined) this.#inbox.push({ kind: 'saved', id })
    this.#turn()
    for (const resolve of this.#idle.splice(0)) resolve()
  }

  #send(messages: readonly Message[]): void {
    for (const message of messages) {
      for (const observer of this.#observers) observer.sent?.(message)
      this.#peers.send(message)
    }
  }

  #applyWhatIsOwed(): void {
    while (!this.#isRestoring) {
      const owed = this.#applies.shift()
      if (owed === undefined) return
      if (owed.state === null) this.#apply(owed.ready)
      else this.#restore(owed.ready, owed.state)
    }
  }

  #apply(ready: Ready): void {
    for (const entry of ready.apply) {
      const outcome = this.#machine.apply(entry)
      for (const observer of this.#observers) observer.applied?.(entry)
      this.#requests.applied(entry, outcome)
      if (entry.term === this.#leadsTerm && !this.#hasToldLeading) this.#tellLeading(entry.term)
    }
    const last = ready.apply.at(-1)
    if (last !== undefined) {
      this.#compactor.applied(ready.apply)
      this.#core.step({ kind: 'applied', index: last.index })
    }
    for (const answer of ready.answers) {
      if (answer.kind !== 'accepted') this.#requests.answer(answer)
    }
  }

  /** Replaces the state by a snapshot. Writes and messages go on meanwhile. */
  #restore(ready: Ready, state: AsyncIterable<Uint8Array>): void {
    const index = ready.restore?.lastIncludedIndex ?? 0
    this.#isRestoring = true
    this.#machine
      .restore(state)
      .then(() => {
        this.#isRestoring = false
        this.#requests.covered(index)
        this.#core.step({ kind: 'applied', index })
        this.#apply(ready)
        this.#applyWhatIsOwed()
        this.#schedule()
      })
      .catch(this.#fatal)
  }

  #tell(event: RaftEvent): void {
    for (const observer of this.#observers) observer.event?.(event)
    if (event.kind !== 'roleChanged') return
    this.#leadsTerm = event.role === 'leader' ? event.term : null
    if (this.#hasToldLeading) this.#tellLeading(null)
  }

  #tellLeading(term: Term | null): void {
    this.#hasToldLeading = term !== null
    for (const observer of this.#observers) observer.leads?.(term)
  }
}
