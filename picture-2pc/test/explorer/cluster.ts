import { messageOf } from '../../../common/errors.ts'
import type { CoordinatorInput, CoordinatorOutput } from '../../protocol/coordinator-io.ts'
import type { ParticipantInput } from '../../protocol/participant-io.ts'
import type { OpenCoordinator, OpenParticipant } from './cores.ts'
import {
  COORDINATOR,
  type Core,
  type Disk,
  type Input,
  type Interned,
  type Output,
  type Process,
  type Shell,
} from './process.ts'

/** The number of a process. Participants have the numbers from FIRST on. */
export type Slot = number
export const MAIN = 0
/** An earlier coordinator that still runs. */
export const EARLIER = 1
export const FIRST = 2

type Request = Extract<CoordinatorOutput, { kind: 'send' }>['message']

type Content = { readonly participant: Slot; readonly text: string } & (
  | {
      readonly kind: 'request'
      readonly coordinator: Slot
      readonly request: Request
      /** It may arrive at any time, also after crashes. Its reply is lost. */
      readonly isLate: boolean
    }
  | {
      readonly kind: 'reply'
      readonly coordinator: Slot
      readonly request: Request
      readonly input: CoordinatorInput
    }
  | { readonly kind: 'answer'; readonly input: Extract<ParticipantInput, { kind: 'answered' }> }
)

/** A connection is a queue in each direction. `lane` is the number of that queue; 0: the message is in none. */
export type Message = Interned<Content & { readonly lane: number }>

/** What has happened to the disks. */
export type Story = Interned<{
  /** "c:stale", "n1:empty" */
  readonly changes: readonly string[]
  /** By the name of the node. Missing: the right one. */
  readonly disks: Readonly<Record<string, 'stale' | 'empty' | undefined>>
  /** The yes votes that a participant had given when its disk was emptied: "n1 T1". */
  readonly lostVotes: readonly string[]
  /** The transactions whose only witness has lost its commit in a change of its disk. */
  readonly lostCommits: readonly string[]
  /** The disk that each node had before its last change. */
  readonly shelf: Readonly<Record<string, Disk>>
}>

/** What has ever happened to a transaction, as bits. */
export const FACT = { committed: 1, aborted: 2, toldCommit: 4, toldAbort: 8 } as const

export interface Budget {
  /** Crashes, after which a process starts again on its own disk. */
  readonly crashes: number
  /** Messages that are lost, doubled, overtaken or held back; broken connections; early timeouts; votes that are no. */
  readonly mishaps: number
  /** Starts on any earlier copy of the disk, on an empty one, or on the one before. */
  readonly disks: number
}

const BYTES = { size: 1, sha256: 's' }

export function isLate(message: Message): boolean {
  return message.kind === 'request' && message.isLate
}

/** One state of the whole cluster. Its methods change it, so a search works on a `copy`. */
export class Cluster {
  readonly shell: Shell
  processes: (Process | undefined)[] = []
  network: Message[] = []
  /** Four bits of FACT for each transaction. */
  facts = 0
  /** A bit for each connection that is down. */
  broken = 0
  /** How often each node has started, in four bits each. */
  starts = 0
  begun = 0
  story: Story
  left: Budget
  /** What a core has thrown. */
  error = ''

  constructor(shell: Shell, left: Budget, story?: Story) {
    this.shell = shell
    this.left = left
    this.story =
      story ??
      shell.values.intern({ changes: [], lostVotes: [], lostCommits: [], disks: {}, shelf: {} })
  }

  copy(): Cluster {
    const copy = new Cluster(this.shell, this.left, this.story)
    copy.processes = this.processes.slice()
    copy.network = this.network.slice()
    copy.facts = this.facts
    copy.broken = this.broken
    copy.starts = this.starts
    copy.begun = this.begun
    copy.error = this.error
    return copy
  }

  /** The same for equal states. */
  get key(): string {
    const { facts, broken, starts, begun, left, story, error } = this
    const budget = left.crashes + 8 * left.mishaps + 64 * left.disks + 512 * begun
    const numbers = [facts, broken, starts, budget, error.length]
    const add = (id = 0) => numbers.push(id & 0xffff, id >>> 16)
    add(story.id)
    for (const process of this.processes) add(process?.id)
    const byLane = (a: Message, b: Message) => a.lane - b.lane || (a.lane === 0 ? a.id - b.id : 0)
    for (const { id } of this.network.toSorted(byLane)) add(id)
    return String.fromCharCode(...numbers)
  }

  get coordinators(): readonly Slot[] {
    return this.processes[EARLIER] === undefined ? [MAIN] : [MAIN, EARLIER]
  }

  get participants(): readonly Slot[] {
    return this.shell.values.once(this.shell, 'slots', () =>
      this.shell.participants.map((_, at) => FIRST + at),
    )
  }

  nameOf(slot: Slot): string {
    return this.shell.participants[slot - FIRST] ?? COORDINATOR
  }

  coordinator(slot: Slot): Process<OpenCoordinator> {
    return this.processes[slot] as Process<OpenCoordinator>
  }

  participant(slot: Slot): Process<OpenParticipant> {
    return this.processes[slot] as Process<OpenParticipant>
  }

  startsOf(slot: Slot): number {
    return (this.starts >> (4 * Math.max(0, slot - 1))) & 15
  }

  has(transaction: number, fact: keyof typeof FACT): boolean {
    return ((this.facts >> (4 * transaction)) & FACT[fact]) !== 0
  }

  /** Whether no message is in flight, except for late ones. */
  get isQuiet(): boolean {
    return this.network.every(isLate)
  }

  isBroken(coordinator: Slot, participant: Slot): boolean {
    return (this.broken & linkOf(coordinator, participant)) !== 0
  }

  message(content: Content): Message {
    const isQueued = content.kind === 'reply' || (content.kind === 'request' && !content.isLate)
    const lane = isQueued
      ? 2 * linkOf(content.coordinator, content.participant) + Number(content.kind === 'reply')
      : 0
    return this.shell.values.intern({ ...content, lane })
  }

  drop(isDropped: (message: Message) => boolean): void {
    this.network = this.network.filter((each) => !isDropped(each))
  }

  /** Gives a process an input. Equal `key`s stand for equal inputs. */
  step<C extends Core>(
    slot: Slot,
    key: unknown,
    input: Input,
    before?: (core: C) => void,
  ): readonly Output[] {
    const current = this.processes[slot] as Process<C>
    if (current.isStopped) return []
    const { shell } = this
    try {
      const { process, outputs } = shell.values.once(current, key, () =>
        shell.step(current, input, before),
      )
      this.processes[slot] = process
      for (const output of outputs) this.#execute(slot, output)
      return outputs
    } catch (error) {
      this.error = messageOf(error)
      return []
    }
  }

  #execute(slot: Slot, output: Output): void {
    if (output.kind === 'send') {
      const participant = FIRST + this.shell.participants.indexOf(output.to)
      if (this.isBroken(slot, participant)) return
      const { message: request, to } = output
      this.#post(
        this.shell.values.once(output, slot, () => {
          const about =
            request.kind === 'Hello'
              ? `of ${request.log.incarnation} (${request.supersedes === null ? 'asks' : 'accept me'})`
              : request.transactionId
          const text = `${request.kind} ${about} to ${to}`
          return this.message({
            kind: 'request',
            coordinator: slot,
            participant,
            request,
            isLate: false,
            text,
          })
        }),
      )
    } else if (output.kind === 'reply') {
      const { transactionId, decision } = output.outcome
      this.#note(transactionId, decision === 'commit' ? FACT.toldCommit : FACT.toldAbort)
    } else if (output.kind === 'outdated') {
      this.drop((it) => it.participant === slot && it.kind !== 'reply')
      this.broken |= linkOf(MAIN, slot) | linkOf(EARLIER, slot)
    } else if (slot >= FIRST && 'record' in output) {
      const { record } = output
      if (record.type === 'commit') this.#note(record.transactionId, FACT.committed)
      if (record.type === 'abort') this.#note(record.transactionId, FACT.aborted)
    }
  }

  #note(transactionId: string, fact: number): void {
    this.facts |= fact << (4 * Number(transactionId.slice(1)))
  }

  #post(message: Message): void {
    if (!this.network.includes(message)) this.network.push(message)
  }

  /** A new process takes the place of the old one. The replies of a participant may still arrive. */
  boot(slot: Slot, disk: Disk): void {
    const name = this.nameOf(slot)
    this.starts += 1 << (4 * Math.max(0, slot - 1))
    try {
      this.processes[slot] = this.shell.recover(name, disk)
    } catch (error) {
      this.error = messageOf(error)
    }
    if (slot === MAIN) {
      this.drop((it) => it.kind !== 'answer' && it.coordinator === slot && !isLate(it))
      for (const each of this.participants) {
        if (!this.participant(each).isStopped) this.broken &= ~linkOf(slot, each)
      }
    } else {
      this.drop((it) => it.participant === slot && it.kind !== 'reply' && !isLate(it))
      this.broken |= linkOf(MAIN, slot) | linkOf(EARLIER, slot)
    }
    const incarnation = `${name}.${this.startsOf(slot)}`
    this.step(slot, incarnation, { kind: 'start', incarnation })
  }

  /** The coordinator goes on as the earlier one, with its connections. */
  keepEarlier(): void {
    this.processes[EARLIER] = this.processes[MAIN]
    this.network = this.network.map((it) =>
      it.kind === 'answer'
        ? it
        : this.shell.values.once(it, 'earlier', () =>
            this.message({ ...it, coordinator: EARLIER }),
          ),
    )
    for (const each of this.participants) {
      this.broken &= ~linkOf(EARLIER, each)
      if (this.isBroken(MAIN, each)) this.broken |= linkOf(EARLIER, each)
    }
  }

  /** No reply of the old connection comes after this. The shell promises that. */
  reconnect(coordinator: Slot, participant: Slot): void {
    this.drop((it) => it.lane >> 1 === linkOf(coordinator, participant))
    this.broken &= ~linkOf(coordinator, participant)
    const from = this.nameOf(participant)
    this.step(coordinator, `connection ${from}`, { kind: 'connection', from, trouble: '' })
  }

  /** A client uploads a picture. Its name is that of the transaction, unless another is given. */
  begin(coordinator: Slot, filename = `T${this.begun}`): void {
    const transactionId = `T${this.begun}`
    this.begun += 1
    const operation = { kind: 'upload', ...BYTES, uploadTime: 0 } as const
    const input = {
      kind: 'begin',
      callId: 1,
      transactionId,
      filename,
      operation,
      requestKey: null,
    } as const
    this.step(coordinator, `begin ${transactionId} ${filename}`, input)
  }

  deliver(message: Message, { isDoubled = false, isStaged = true } = {}): void {
    if (!isDoubled) this.drop((it) => it === message)
    const { participant } = message
    if (message.kind === 'reply') return void this.step(message.coordinator, message, message.input)
    if (message.kind === 'answer')
      return this.ask(participant, this.step(participant, message, message.input))
    const { coordinator, request } = message
    const { values } = this.shell
    const input = values.once(message, isStaged, () => inputFor(request, isStaged))
    const output = this.step(participant, input, input).find((each) => 'callId' in each)
    if (output === undefined || message.isLate) return
    const reply = values.once(output, message, () => {
      const from = this.nameOf(participant)
      const input = replyOf(request, from, output)
      const text = `reply (${'reason' in output ? output.reason : output.kind}) to ${message.text}`
      return (
        input && this.message({ kind: 'reply', coordinator, participant, request, input, text })
      )
    })
    if (reply !== null) this.#post(reply)
  }

  /** Sends the DecisionRequests among these outputs. Only `heard` gets one. A decision then travels, other answers do not. */
  ask(participant: Slot, outputs: readonly Output[], heard?: Slot): void {
    for (const ask of outputs) {
      if (ask.kind !== 'ask') continue
      const { to: from, decisionRequest } = ask
      const isHeard = heard !== undefined && this.nameOf(heard) === from
      const said = isHeard
        ? this.step(heard, ask, { kind: 'decisionRequest', callId: 1, decisionRequest }).at(-1)
        : undefined
      const { answer = null, by = null } = said?.kind === 'answer' ? said : {}
      const { transactionId } = decisionRequest
      const input = { kind: 'answered', transactionId, from, answer, by } as const
      const message = this.shell.values.once(ask, said, () => {
        const text = `answer "${answer}" on ${transactionId} of ${from} to ${this.nameOf(participant)}`
        return this.message({ kind: 'answer', participant, input, text })
      })
      if (answer === 'commit' || answer === 'abort') this.#post(message)
      else this.ask(participant, this.step(participant, message, input), heard)
    }
  }
}

function linkOf(coordinator: Slot, participant: Slot): number {
  return 1 << (3 * coordinator + participant - FIRST)
}

function inputFor(message: Request, isStaged: boolean): ParticipantInput {
  if (message.kind === 'Hello') return { kind: 'hello', callId: 1, message }
  if (message.kind !== 'VoteRequest') return { kind: 'decision', callId: 1, message }
  const staged = isStaged ? { blob: 'b', ...BYTES } : null
  return { kind: 'voteRequest', callId: 1, message, staged, wallTime: 0 }
}

/** What coordinator/driver.ts makes of the reply of a participant. Null: nothing that a timer would not do too. */
function replyOf(request: Request, from: string, output: Output): CoordinatorInput | null {
  if (request.kind === 'Hello') {
    if (output.kind !== 'helloReply') return null
    return { kind: 'helloReply', from, helloReply: output.helloReply, known: request.known }
  }
  const { transactionId } = request
  if (output.kind === 'ack') return { kind: 'ack', transactionId, from, position: output.position }
  if (output.kind === 'vote') {
    const { vote } = output
    return vote.granted
      ? {
          kind: 'vote',
          transactionId,
          from,
          vote: { vote: 'commit', likes: 0 },
          position: vote.position,
        }
      : {
          kind: 'vote',
          transactionId,
          from,
          vote: { vote: 'abort', reason: vote.reason },
          position: 0,
        }
  }
  const isFenced = output.kind === 'refuse' && output.reason === 'COORDINATOR_FENCED'
  return isFenced ? { kind: 'connection', from, trouble: '' } : null
}
