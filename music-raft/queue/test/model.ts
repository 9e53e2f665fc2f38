import fc from 'fast-check'
import type { Command, CommandName, Operation } from '../command.ts'
import type { OutcomeCode } from '../outcome.ts'
import type { NewTrack } from '../validate.ts'
import { ADD, ADDS, client, PLAY, PLAYTRACK, REMOVE, VOTE } from './support.ts'

interface Item {
  id: string
  title: string
  votes: number
  arrival: number
}

/** The result of the model, to compare an Outcome with. */
export interface Expected {
  code: OutcomeCode
  codes: OutcomeCode[]
  id: string
  title: string | null
  votes: number | null
  position: number
  total: number
  replayed: boolean
}

/** The same rules as the queue, written as simply as possible: arrays that are sorted each time. */
export class NaiveQueue {
  queue: Item[] = []
  history: Item[] = []
  sessions: { clientId: string; requestId: number; asked: string; answer: Expected }[] = []
  arrivals = 0

  apply({ identity, operation }: Command): Expected {
    if (identity === null) return this.execute(operation)
    const { clientId, requestId, maxSessions } = identity
    const asked = JSON.stringify({ ...operation, maxTracks: 0, maxHistory: 0 })
    const known = this.sessions.find((session) => session.clientId === clientId)
    let answer: Expected
    let session = known
    if (known && requestId < known.requestId) {
      answer = this.expected('STALE_REQUEST', '', undefined)
    } else if (known && requestId === known.requestId) {
      answer =
        known.asked === asked
          ? { ...known.answer, replayed: true }
          : this.expected('REQUEST_ID_REUSED', '', undefined)
    } else {
      answer = this.execute(operation)
      session = { clientId, requestId, asked, answer }
    }
    this.sessions = this.sessions.filter((other) => other !== known)
    if (session) this.sessions.push(session)
    this.sessions = this.sessions.slice(-maxSessions)
    return answer
  }

  execute(operation: Operation): Expected {
    switch (operation.kind) {
      case 'ADD':
        return this.add(operation, operation.maxTracks)
      case 'ADDS': {
        const codes = operation.tracks.map((track) => this.add(track, operation.maxTracks).code)
        return { ...this.expected('OK', '', undefined), codes }
      }
      case 'PLAY': {
        const head = this.queue.shift()
        if (!head) return this.expected('QUEUE_EMPTY', '', undefined)
        this.history = [...this.history, head].slice(-operation.maxHistory)
        return this.expected('OK', head.id, head)
      }
      case 'REMOVE':
        return this.change(operation.id, (item) => this.remove(item))
      case 'VOTE':
        return this.change(operation.id, (item) => {
          item.votes += operation.up ? 1 : -1
        })
      case 'PLAYTRACK':
        return this.change(operation.id, (item) => {
          this.remove(item)
          this.history = [...this.history, item].slice(-operation.maxHistory)
        })
      default:
        return operation satisfies never
    }
  }

  change(id: string, effect: (item: Item) => void): Expected {
    const found = this.queue.find((item) => item.id === id)
    if (!found) return this.expected('NOT_QUEUED', id, undefined)
    effect(found)
    this.sort()
    return this.expected('OK', id, found)
  }

  remove(item: Item): void {
    this.queue = this.queue.filter((other) => other !== item)
  }

  add({ id, title }: NewTrack, maxTracks: number): Expected {
    const found = this.queue.find((item) => item.id === id)
    if (found) return this.expected('ALREADY_QUEUED', id, found)
    if (this.queue.length >= maxTracks) return this.expected('QUEUE_FULL', id, undefined)
    this.arrivals += 1
    const item = { id, title, votes: 0, arrival: this.arrivals }
    this.queue.push(item)
    this.sort()
    return this.expected('OK', id, item)
  }

  sort(): void {
    this.queue.sort((a, b) => b.votes - a.votes || a.arrival - b.arrival)
  }

  expected(code: OutcomeCode, id: string, item: Item | undefined): Expected {
    const position = item ? this.queue.indexOf(item) + 1 : 0
    const title = item?.title ?? null
    const votes = item?.votes ?? null
    const total = this.queue.length
    return { code, codes: [], id, title, votes, position, total, replayed: false }
  }
}

const ids = fc.nat(40).map(String)
const historyLimits = fc.integer({ min: 1, max: 8 })

/** The random operations with which the queue and this model are compared. */
const OPERATIONS: Record<CommandName, fc.WeightedArbitrary<Operation>> = {
  ADD: {
    weight: 5,
    arbitrary: fc.oneof(
      { weight: 4, arbitrary: ids.map((id) => ADD(id)) },
      fc
        .tuple(ids, fc.integer({ min: 1, max: 20 }))
        .map(([id, most]) => ADD(id, { maxTracks: most, title: 'other', duration: most })),
    ),
  },
  ADDS: {
    weight: 1,
    arbitrary: fc
      .tuple(fc.array(ids, { maxLength: 5 }), fc.integer({ min: 5, max: 40 }))
      .map(([list, most]) => ADDS(list, most)),
  },
  REMOVE: { weight: 1, arbitrary: ids.map(REMOVE) },
  VOTE: { weight: 6, arbitrary: fc.tuple(ids, fc.boolean()).map(([id, up]) => VOTE(id, up)) },
  PLAY: { weight: 2, arbitrary: historyLimits.map(PLAY) },
  PLAYTRACK: {
    weight: 2,
    arbitrary: fc.tuple(ids, historyLimits).map(([id, keep]) => PLAYTRACK(id, keep)),
  },
}

/** Commands with few ids, clients and request ids, and with small limits, so that every rule is used often. */
export const crowded: fc.Arbitrary<Command> = fc.record(
  {
    identity: fc.option(
      fc.record(
        {
          clientId: fc.nat(5).map(client),
          requestId: fc.nat(12),
          maxSessions: fc.integer({ min: 1, max: 5 }),
        },
        { noNullPrototype: true },
      ),
    ),
    operation: fc.oneof(...Object.values(OPERATIONS)),
  },
  { noNullPrototype: true },
)
