import type { Command, Operation } from '../command.ts'
import type { OutcomeCode } from '../outcome.ts'
import type { NewTrack } from '../validate.ts'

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
      default: {
        const found = this.queue.find((item) => item.id === operation.id)
        if (!found) return this.expected('NOT_QUEUED', operation.id, undefined)
        if (operation.kind === 'VOTE') {
          found.votes += operation.up ? 1 : -1
          this.sort()
        } else {
          this.queue = this.queue.filter((item) => item !== found)
        }
        if (operation.kind === 'PLAYTRACK') {
          this.history = [...this.history, found].slice(-operation.maxHistory)
        }
        return this.expected('OK', operation.id, found)
      }
    }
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
