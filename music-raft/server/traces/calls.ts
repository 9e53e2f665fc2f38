import { CodedError } from '../../../common/errors.ts'
import { truncate } from '../../../common/event-stream/event.ts'
import { Sampler } from '../../../common/traces/sampler.ts'
import type { TraceStore } from '../../../common/traces/store.ts'
import type { CallEvent, RaftTraceBody } from '../../diagram/events.ts'
import type { LogPosition, NodeId } from '../../raft/messages.ts'
import type { RequestId } from '../../raft/ready.ts'
import type { ReplicatedNode } from '../../shell/assembly.ts'
import type { ForwardResult } from '../../shell/peers/network.ts'
import { codedError } from '../../shell/requests/errors.ts'
import { Refused } from '../../shell/requests/pending-requests.ts'
import type { WriteTracer } from '../../shell/requests/write-tracer.ts'
import type { Proposal } from '../../shell/state-machine.ts'
import { textOf } from '../wire/queue-command.ts'
import type { EntryTracer } from './entries.ts'

/** The `trace` of a forwarded write: the id of its call, which begins with the node that was called, and its attempt. */
const FORWARDED = /^(?<call>(?<origin>\d{1,10})-[0-9a-z]{1,16}-\d{1,15})\/(?<attempt>\d{1,9})$/

/** Keeps the calls of clients and how they are forwarded: all at a person's pace, and a sample under load. */
export class CallTracer implements WriteTracer {
  readonly #store: TraceStore<RaftTraceBody>
  readonly #entries: EntryTracer
  readonly #sampler = new Sampler()
  /** The calls of an earlier process had other ids. */
  readonly #prefix: string
  #calls = 0
  /** How often each call in flight was forwarded. */
  readonly #attempts = new Map<string, number>()
  /** The entry of each write in flight that another node has forwarded. Null: it has none yet. */
  readonly #positions = new Map<string, LogPosition | null>()

  constructor(store: TraceStore<RaftTraceBody>, entries: EntryTracer) {
    this.#store = store
    this.#entries = entries
    this.#prefix = `${store.node}-${Math.floor(store.wallTime()).toString(36)}`
    entries.onAppended = (call, position) => {
      if (this.#positions.has(call)) this.#positions.set(call, position)
    }
  }

  /** The same function, but it traces the calls that the sampler chooses. */
  around(write: ReplicatedNode['write']): ReplicatedNode['write'] {
    return (asked, timeoutMs) => {
      if (!this.#sampler.keeps(asked.data, this.#store.wallTime())) {
        this.#store.skip()
        return write(asked, timeoutMs)
      }
      this.#calls += 1
      const call = `${this.#prefix}-${this.#calls}`
      const text = truncate(textOf(asked.command, asked.data))
      this.#keep({ kind: 'called', call, rpc: asked.method, text })
      const answer = (code: string) => {
        this.#attempts.delete(call)
        this.#keep({ kind: 'answered', call, code })
      }
      const written = write({ ...asked, trace: call }, timeoutMs)
      written.then(
        () => answer('OK'),
        (error: unknown) => answer(codeOf(error)),
      )
      return written
    }
  }

  proposed(call: string, requestId: RequestId): void {
    this.#entries.proposed(call, requestId)
  }

  async forward(
    peer: NodeId,
    write: Proposal,
    send: (write: Proposal) => Promise<ForwardResult>,
  ): Promise<ForwardResult> {
    const { trace: call = '', method: rpc } = write
    const attempt = (this.#attempts.get(call) ?? 0) + 1
    this.#attempts.set(call, attempt)
    const end = { kind: 'forwarded', call, peer, attempt, rpc } as const
    this.#keep({ ...end, direction: 'sent' })
    try {
      const result = await send({ ...write, trace: `${call}/${attempt}` })
      const { code, index = 0, term = 0 } = result
      this.#keep({ ...end, direction: 'received', code: code || 'OK', index, term })
      return result
    } catch (error) {
      this.#keep({ kind: 'forwardFailed', call, peer, attempt, code: codeOf(error) })
      throw error
    }
  }

  async forwarded(
    write: Proposal,
    take: (write: Proposal) => Promise<ForwardResult>,
  ): Promise<ForwardResult> {
    const { call, origin, attempt } = FORWARDED.exec(write.trace ?? '')?.groups ?? {}
    // The fields that were not sent are on the prototype of a received write, so it cannot be spread.
    const { method, command, data, brief, triedFrom } = write
    const untraced = { method, command, data, brief, triedFrom }
    if (call === undefined) return take(untraced)
    const rpc = method.slice(0, 32)
    const end = {
      kind: 'forwarded',
      call,
      peer: Number(origin),
      attempt: Number(attempt),
      rpc,
    } as const
    this.#keep({ ...end, direction: 'received' })
    this.#positions.set(call, null)
    const result = await take({ ...untraced, trace: call })
    const position = this.#positions.get(call)
    this.#positions.delete(call)
    this.#keep({ ...end, direction: 'sent', code: result.code || 'OK', ...position })
    return { ...result, ...position }
  }

  #keep(event: CallEvent): void {
    this.#store.add('write', [event.call], event)
  }
}

function codeOf(error: unknown): string {
  if (error instanceof Refused) return codedError(error, 'NO_LEADER').code
  return error instanceof CodedError ? error.code : 'INTERNAL'
}
