import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { ADD, client, REMOVE, Replica, VOTE } from '../../queue/test/support.ts'
import { outcomeOf } from './outbox.ts'
import {
  clicked,
  ended,
  inNewCluster,
  MAX_REMEMBERED,
  markOf,
  seenInHistory,
  seenInQueue,
  sending,
  stopped,
  votesIn,
  votesText,
} from './votes.ts'

/** A browser's votes, and a real queue with the songs a and b. */
class Browser {
  readonly replica = new Replica()
  votes = votesIn('', client(1))
  shown = this.#list()

  constructor() {
    for (const id of ['a', 'b']) this.replica.do(ADD(id))
    this.read()
  }

  #list() {
    return this.replica.machine.queuePage({ offset: 0, limit: 9 }).tracks
  }

  read(): void {
    this.shown = this.#list()
    this.votes = seenInQueue(this.votes, { items: this.shown, total: this.shown.length })
  }

  click(id: string, arrow: 1 | -1): void {
    const song = this.shown.find((each) => each.id === id)
    if (song !== undefined) this.votes = clicked(this.votes, song, arrow)
  }

  /** One attempt at the first step. */
  send(lost: 'leader' | 'request' | 'answer' | 'nothing' = 'nothing'): void {
    const [step] = this.votes.steps
    if (step === undefined) return
    this.votes = sending(this.votes, 1)
    if (lost === 'leader')
      this.votes = ended(this.votes, step.requestId, { kind: 'later', message: '' })
    if (lost === 'leader' || lost === 'request') return
    const { requestId, id, by } = step
    const { code, order } = this.replica.do(VOTE(id, by > 0), {
      clientId: this.votes.clientId,
      requestId,
    })
    const outcome = outcomeOf(200, { code: code === 'OK' ? 'APPLIED' : code, order: String(order) })
    if (lost === 'nothing') this.votes = ended(this.votes, requestId, outcome)
  }

  stop(at: number): void {
    const step = this.votes.steps.filter(({ isStopped }) => !isStopped)[at]
    if (step !== undefined) this.votes = stopped(this.votes, step.requestId)
  }

  reload(): void {
    this.votes = votesIn(votesText(this.votes), client(2))
  }

  /** Finishes all steps. Returns the votes of each song, and fails unless these are its marks. */
  counted(): Record<string, number> {
    for (let left = 100; this.votes.steps.length > 0; left -= 1) {
      assert.ok(left > 0, 'the steps never end')
      this.send()
    }
    for (const song of this.#list()) assert.equal(markOf(this.votes, song), song.votes, song.id)
    return Object.fromEntries(this.#list().map(({ id, votes }) => [id, votes]))
  }
}

test('queue page: a click on an arrow casts, takes back or turns round the vote', () => {
  const browser = new Browser()
  const counts = ([1, 1, -1, 1, -1, -1] as const).map((arrow) => {
    browser.click('a', arrow)
    return browser.counted()['a']
  })
  assert.deepEqual(counts, [1, 0, -1, 1, -1, 0])
})

test('queue page: the marks are the counted votes, whatever is lost, given up, reloaded, or removed and added again', () => {
  const id = fc.constantFrom('a', 'b')
  const deed = fc.oneof(
    fc.tuple(id, fc.constantFrom<1 | -1>(1, -1)).map(
      ([id, by]) =>
        (it: Browser) =>
          it.click(id, by),
    ),
    fc
      .constantFrom('leader', 'request', 'answer', 'nothing')
      .map((lost) => (it: Browser) => it.send(lost)),
    fc.nat(2).map((at) => (it: Browser) => it.stop(at)),
    fc.tuple(id, fc.constantFrom(ADD, REMOVE)).map(
      ([id, change]) =>
        (it: Browser) =>
          void it.replica.do(change(id)),
    ),
    id.map((id) => (it: Browser) => void [it.replica.do(REMOVE(id)), it.replica.do(ADD(id))]),
    fc.constantFrom(
      (it: Browser) => it.read(),
      (it: Browser) => it.reload(),
    ),
  )
  fc.assert(
    fc.property(fc.array(deed, { maxLength: 40, size: 'max' }), (deeds) => {
      const browser = new Browser()
      for (const each of deeds) each(browser)
      browser.counted()
    }),
    { numRuns: 3000 },
  )
})

test('queue page: a vote that is given up ends uncounted, and one whose take-back is given up stays', () => {
  for (const lost of ['request', 'answer'] as const) {
    for (const at of [0, 1]) {
      const browser = new Browser()
      browser.click('a', 1)
      browser.send(lost)
      browser.click('a', 1)
      browser.click('b', -1)
      browser.stop(at)
      assert.deepEqual(browser.counted(), { a: at, b: -1 })
    }
  }
})

test('queue page: nothing is sent for a vote that is given up after every attempt was refused', () => {
  const browser = new Browser()
  browser.click('a', 1)
  browser.send('leader')
  browser.click('a', 1)
  browser.stop(0)
  assert.deepEqual(browser.votes.steps, [])
})

test('queue page: the browser remembers a limited number of votes, and drops the oldest', () => {
  const full = Array.from({ length: MAX_REMEMBERED }, (_, at) => ({ id: `t${at}`, count: 1 }))
  const { songs } = clicked(
    votesIn(JSON.stringify(full), 'c'),
    { id: 'new', title: '', order: 1 },
    1,
  )
  assert.deepEqual([songs.size, songs.has('t0'), songs.has('new')], [MAX_REMEMBERED, false, true])
})

test('queue page: a stored vote without an order takes that of its song, unless the song has left or was played since', () => {
  const votes = votesIn('[{"id":"a","count":1,"played":7}]', 'c')
  const part = (total: number, ...ids: string[]) => ({
    total,
    items: ids.map((id) => ({ id, order: 5 })),
  })
  const marks = (all: typeof votes) => [5, 6].map((order) => markOf(all, { id: 'a', order }))
  assert.deepEqual(marks(seenInQueue(votes, part(1, 'a'))), [1, 0])
  assert.deepEqual(marks(seenInQueue(votes, part(2, 'b'))), [1, 1])
  assert.deepEqual(marks(seenInQueue(votes, part(1, 'b'))), [0, 0])
  assert.deepEqual(marks(seenInHistory(votes, part(8, 'a', 'b'))), [1, 1])
  assert.deepEqual(marks(seenInHistory(votes, part(8, 'b', 'a'))), [0, 0])
})

test('queue page: a new cluster clears the marks, and gets the votes that wait', () => {
  const [before, after] = [new Browser(), new Browser()]
  before.click('a', 1)
  before.counted()
  before.click('b', 1)
  after.votes = inNewCluster(before.votes)
  assert.deepEqual(after.counted(), { a: 0, b: 1 })
})

test('queue page: votes are restored from browser storage, and invalid entries are ignored', () => {
  const votes = sending(clicked(votesIn('', 'c'), { id: '__proto__', title: 'T', order: 3 }, -1), 9)
  assert.deepEqual(votesIn(votesText(votes), 'other'), votes)
  const steps = '{"clientId":"c","lastRequestId":1,"steps":[null,{"id":"a","by":7}]}'
  for (const text of ['', '{', '{}', '[null,1]', '[{"id":"a","count":1e9,"played":0}]', steps]) {
    const { songs, steps } = votesIn(text, 'c')
    assert.deepEqual([songs.size, steps.length], [0, 0], text)
  }
})
