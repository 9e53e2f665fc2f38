import { CodedError } from '../errors.ts'
import { serializeJson } from '../event-stream/event.ts'
import { refuseMisspelled } from '../http/misspelled.ts'
import type { HttpResponse } from '../http/response.ts'
import {
  checkWhich,
  type Found,
  type Kept,
  type Subject,
  type TraceHead,
} from '../sequence/trace.ts'
import { type Faults, gather, type Source } from './gather.ts'

export interface TraceRoutesOptions<Event extends TraceHead> {
  readonly subjects: readonly Subject[]
  /** All nodes of the cluster, in the order of their lanes. */
  sources(): readonly Source<Event>[]
  /** Never rejects. */
  supervised(): Promise<Faults>
  find(kept: Kept<Event>, subject: Subject, which: string): Found<Event>
}

/** Answers `GET /trace` and `GET /faults`, for which it asks all nodes. */
export class TraceRoutes<Event extends TraceHead> {
  readonly #options: TraceRoutesOptions<Event>
  /** For each subject, the last round of questions. If it has not begun, further requests share it. */
  readonly #rounds = new Map<Subject | null, { kept: Promise<Kept<Event>>; hasBegun: boolean }>()

  constructor(options: TraceRoutesOptions<Event>) {
    this.#options = options
  }

  /** Rejects with CodedError INVALID_ARGUMENT. */
  async trace(query: URLSearchParams): Promise<HttpResponse> {
    const { subjects, find } = this.#options
    refuseMisspelled(query.keys(), 'which')
    const subject = subjects.find((each) => each === query.get('of'))
    if (subject === undefined) {
      throw new CodedError('INVALID_ARGUMENT', `of must be ${subjects.join(' or ')}`)
    }
    const which = query.get('which') ?? ''
    const wrong = checkWhich(subject, which)
    if (wrong !== null) throw new CodedError('INVALID_ARGUMENT', `which ${wrong}`)
    return jsonResponse(find(await this.#gather(subject), subject, which))
  }

  async faults(): Promise<HttpResponse> {
    const { faults } = await this.#gather(null)
    return jsonResponse({ faults: faults.toSorted((a, b) => a.time - b.time) })
  }

  /** One round runs at a time, so that a class of phones does not multiply the calls to the other nodes. */
  #gather(subject: Subject | null): Promise<Kept<Event>> {
    const before = this.#rounds.get(subject)
    if (before !== undefined && !before.hasBegun) return before.kept
    const { sources, supervised } = this.#options
    const begin = () => {
      round.hasBegun = true
      return gather(sources(), subject, supervised())
    }
    const round = { kept: Promise.resolve(before?.kept).then(begin, begin), hasBegun: false }
    this.#rounds.set(subject, round)
    return round.kept
  }
}

export function jsonResponse(body: object): HttpResponse {
  return { status: 200, body: `${serializeJson(body)}\n` }
}
