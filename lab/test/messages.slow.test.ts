import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Host, Process, Protocol, Types } from '../world/process.ts'
import { type TimedAction, World } from '../world/world.ts'

interface Mail extends Types {
  readonly message: string
  readonly request: string
  readonly event: string
  readonly view: readonly string[]
}

/** A process that sends each request to `b`, and keeps the messages that it receives. */
class Mailbox implements Process<Mail> {
  #host: Host<Mail> | null = null
  #got: readonly string[] = []

  start(host: Host<Mail>): void {
    this.#host = host
  }
  die(): void {
    this.#host = null
  }
  wipe(): void {
    this.#got = []
  }
  ask(envelope: string): void {
    this.#host?.send('b', envelope)
  }
  receive(_from: string, envelope: string): void {
    this.#got = [...this.#got, `${envelope} ${Math.round(this.#host?.now() ?? 0)}`]
  }
  view(): readonly string[] {
    return this.#got
  }
}

const protocol: Protocol<Mail> = {
  processes: () =>
    new Map([
      ['a', new Mailbox()],
      ['b', new Mailbox()],
    ]),
}

/** The messages that `b` has received at the end, with the time of each. */
function got(actions: readonly TimedAction<string>[]): readonly string[] {
  const world = new World<Mail>({ seed: 1, protocol, delay: [100, 100] })
  for (const action of actions) world.act(action)
  world.runTo(20_000)
  return world.recording.moment('b', 20_000)?.view ?? []
}

const send: TimedAction<string> = { at: 0, kind: 'ask', node: 'a', request: 'hello' }

test('lab: the simulated network delivers a message exactly once, after the configured latency', () => {
  assert.deepEqual(got([send]), ['hello 100'])
})

test('lab: a message can be dropped, delayed and copied on its way, but not after it has arrived', () => {
  assert.deepEqual(got([send, { at: 50, kind: 'drop', message: 1 }]), [])
  assert.deepEqual(got([send, { at: 50, kind: 'delay', message: 1 }]), ['hello 350'])
  assert.deepEqual(got([send, { at: 50, kind: 'copy', message: 1 }]), ['hello 100', 'hello 150'])
  assert.deepEqual(got([send, { at: 200, kind: 'drop', message: 1 }]), ['hello 100'])
  const slow = Array.from({ length: 9 }, (_, turn): TimedAction<string> => {
    return { at: 50 + turn, kind: 'delay', message: 1 }
  })
  assert.deepEqual(got([send, ...slow]), ['hello 10000'], 'it arrives all the same')
})

test('lab: a message is lost to a simulated partition only if the link is down at the midpoint of the message’s travel time', () => {
  const cut = (at: number): TimedAction<string> => ({ at, kind: 'cut', a: 'b', b: 'a' })
  const join = (at: number): TimedAction<string> => ({ at, kind: 'join', a: 'a', b: 'b' })
  assert.deepEqual(got([send, cut(60)]), [])
  assert.deepEqual(got([send, cut(100)]), ['hello 100'])
  assert.deepEqual(got([cut(0), send, join(60)]), [])
  assert.deepEqual(got([cut(0), send, join(40)]), ['hello 100'])
})

test('lab: a message to a crashed node is lost, and one to a paused node is delivered when the node resumes', () => {
  assert.deepEqual(got([send, { at: 10, kind: 'crash', node: 'b' }]), [])
  const frozen: TimedAction<string>[] = [
    { at: 10, kind: 'pause', node: 'b' },
    { at: 500, kind: 'resume', node: 'b' },
  ]
  assert.deepEqual(got([send, ...frozen]), ['hello 500'])
})
