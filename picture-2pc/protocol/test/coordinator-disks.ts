import assert from 'node:assert/strict'
import { Coordinator } from '../coordinator.ts'
import type { CoordinatorInput, CoordinatorOutput, CoordinatorRecord } from '../coordinator-io.ts'
import type { DecisionReply, DecisionRequest } from '../messages.ts'
import { picture } from './build.ts'
import { deliver, TestParticipant } from './harness.ts'

export const NAMES = ['n1', 'n2']
/** The transaction `Tn` likes the picture `n`, so that no lock holds another one up. */
const PICTURES = 8

type Sent = Extract<CoordinatorOutput, { kind: 'send' }>

let incarnations = 0

/** An incarnation of the coordinator. What it sends waits until a test delivers it. */
export class Process {
  readonly core: Coordinator
  readonly disk: CoordinatorRecord[]
  waiting: Sent[] = []
  #now = 0

  constructor(disk: CoordinatorRecord[]) {
    const delivery = { ackTimeout: 1, first: 1, most: 1 }
    const config = { id: 'c', participants: NAMES, voteTimeout: 1e9, maxOpen: 9, forgetEvery: 1 }
    this.core = new Coordinator({ ...config, delivery }, 0, null, [...disk])
    this.disk = disk
    incarnations += 1
    this.step({ kind: 'start', incarnation: `c.${incarnations}` })
  }

  step(input: CoordinatorInput): readonly CoordinatorOutput[] {
    if (input.kind === 'tick') this.#now += 10
    const outputs = this.core.step(input, this.#now)
    for (const output of outputs) {
      if (output.kind === 'force' || output.kind === 'write') this.disk.push(output.record)
      if (output.kind === 'send') this.waiting.push(output)
    }
    return outputs
  }
}

/** Two participants, and any number of coordinators on any disks. The test decides who talks to whom, and when. */
export class CoordinatorDisks {
  readonly participants = new Map<string, TestParticipant>()
  #transactions = 0

  constructor() {
    for (const name of NAMES) {
      const uploads = Array.from({ length: PICTURES }, (_, n) => {
        return { type: 'upload', filename: `${n}`, picture: picture() } as const
      })
      this.participants.set(name, new TestParticipant(name, uploads))
    }
  }

  /** The participant gets all that waits for it. Without `replies`, what it answers is lost. */
  send(from: Process, to: string, replies = true): void {
    from.step({ kind: 'tick' })
    const due = from.waiting.filter((sent) => sent.to === to)
    from.waiting = from.waiting.filter((sent) => sent.to !== to)
    for (const { message } of due) {
      const input = deliver(this.#participant(to), to, message)
      if (input !== null && replies) from.step(input)
    }
  }

  /** One round trip to each participant. */
  round(from: Process): void {
    for (const name of NAMES) this.send(from, name)
  }

  /** Repeats both rounds of the handshake with one participant. */
  reconnect(from: Process, to: string): void {
    from.step({ kind: 'connection', from: to, trouble: '' })
    this.send(from, to)
    this.send(from, to)
  }

  /** Starts a coordinator, and does both rounds of its handshake. */
  start(disk: CoordinatorRecord[]): Process {
    const process = new Process(disk)
    this.round(process)
    this.round(process)
    return process
  }

  /** Begins a transaction, and collects the votes. Nobody hears the decision yet. */
  decide(process: Process): void {
    const filename = `${this.#transactions % PICTURES}`
    const transactionId = `T${this.#transactions++}`
    const like = { filename, operation: { kind: 'like' }, requestKey: null } as const
    process.step({ kind: 'begin', callId: 1, transactionId, ...like })
    this.round(process)
  }

  /** The participant asks this coordinator about all that is in doubt. Other participants may hear it too. */
  ask(name: string, coordinator: Process | null, reachesPeers = false): void {
    const asker = this.#participant(name)
    const outputs = [...asker.step({ kind: 'tick' })]
    for (const output of outputs) {
      if (output.kind !== 'ask') continue
      const { to: from, decisionRequest } = output
      const asked = from === 'c' ? coordinator : reachesPeers ? this.participants.get(from) : null
      const reply = asked ? replyOf(asked, decisionRequest) : { answer: null, by: null }
      const { transactionId } = decisionRequest
      outputs.push(...asker.step({ ...reply, kind: 'answered', transactionId, from }))
    }
  }

  restart(name: string): void {
    this.participants.set(name, new TestParticipant(name, this.#participant(name).disk))
  }

  /** What this participant has recorded about a transaction on which it voted yes. */
  decisionOf(name: string, id: string): 'commit' | 'abort' | 'in doubt' {
    for (const record of this.#participant(name).disk) {
      const isDecision = record.type === 'commit' || record.type === 'abort'
      if (isDecision && record.transactionId === id) return record.type
    }
    return 'in doubt'
  }

  assertAgreement(story = ''): void {
    for (let n = 0; n < this.#transactions; n += 1) {
      const made = NAMES.map((name) => this.decisionOf(name, `T${n}`))
      assert(!made.includes('commit') || !made.includes('abort'), `agreement on T${n} ${story}`)
    }
  }

  #participant(name: string): TestParticipant {
    return this.participants.get(name) ?? assert.fail(name)
  }
}

function replyOf(node: Process | TestParticipant, decisionRequest: DecisionRequest): DecisionReply {
  const reply = node.step({ kind: 'decisionRequest', callId: 1, decisionRequest }).at(-1)
  assert(reply?.kind === 'answer')
  return reply
}
