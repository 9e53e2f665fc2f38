import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { test } from 'node:test'
import { runInNewContext } from 'node:vm'
import { Random } from '../../../lab/world/random.ts'
import type { RaftError } from '../error.ts'
import type { NodeOf } from '../raft-node.ts'
import { BATCH, encodeRegistration, encodeWrites, RETRY } from '../replica/batch.ts'
import { Replica } from '../replica/replica.ts'
import { MAX_KEPT_LENGTH, OwnResults } from '../replica/results.ts'
import { encodeSnapshot } from '../replica/snapshot.ts'
import { nested, sample } from '../test/values.ts'
import { checkMachine } from './check-machine.ts'
import { encodeInvocation, execute, LOST, MAX_INPUT_DEPTH, returnedValue } from './command.ts'
import { type AnyMachine, defineMachine } from './machine.ts'
import { Warnings } from './warnings.ts'

const typed = defineMachine({
  name: 'list',
  initial: (): unknown[] => [],
  commands: {
    push: (items, item: unknown) => void items.push(item),
    make(items, seed: number) {
      const { value } = sample(new Random(seed, 'value'), 0.2)
      items.push(value)
      return value
    },
    repeat: (_items, times: number) => 'x'.repeat(times),
    acquire: (_items, name: string, ms = 1000) => [name, ms],
  },
  save: (items) => items,
  load: (rows) => rows,
})
const machine = typed as unknown as AnyMachine

/** A replica with a session of its own. */
function opened() {
  const told: string[] = []
  const replica = new Replica(machine, new Warnings((text) => told.push(text)))
  const apply = (data: Uint8Array, command = BATCH) =>
    replica.apply({ term: 1, index: 1, command, data, encoded: data })
  apply(encodeRegistration({ client: 'a', request: 1, node: 1, commands: [] }))
  replica.own = new OwnResults('a', replica.warnings)
  let request = 1
  const send = (texts: string[]) => apply(encodeWrites('a', ++request, texts)) as string[]
  const write = (name: string, input: unknown) =>
    returnedValue(name, send([encodeInvocation(machine, name, input)])[0] ?? '')
  return { replica, told, apply, send, write }
}

/** JSON, in which NaN and Infinity differ from null. */
function asText(value: unknown): string {
  return JSON.stringify(value, (_key, part) => (typeof part === 'number' ? `${part}` : part))
}

async function restored(chunks: Iterable<Uint8Array>): Promise<Replica> {
  const replica = new Replica(machine)
  await replica.restore(Readable.from([...chunks]))
  return replica
}

test('library: a value that JSON cannot preserve is refused as an input, fails a snapshot unless it is a number, and gets one warning as a result', async () => {
  for (let seed = 1; seed <= 500; seed += 1) {
    const { value, json, dropped, isNulled, hasClass } = sample(new Random(seed, 'value'), 0.2)
    const isLossy = dropped !== null || isNulled
    const asInput = opened()
    const push = () => asInput.write('push', value)
    if (isLossy) {
      const names = (error: RaftError) =>
        error.code === 'NO_EFFECT' &&
        error.final &&
        error.message.includes(`: input${dropped === null ? '' : `${dropped} is a`}`)
      assert.throws(push, names, `${seed}`)
    } else push()
    assert.deepEqual((await restored(asInput.replica.snapshot())).state, isLossy ? [] : [json])
    assert.deepEqual(asInput.told, [], `${seed}`)

    const { replica, told, write } = opened()
    for (const _ of [1, 2]) assert.deepEqual(write('make', seed), json, `${seed}`)
    for (const chunks of [replica.snapshot(), replica.backup()]) {
      if (dropped === null && !hasClass) {
        const { state } = await restored(chunks)
        if (!isNulled) assert.deepEqual(state, [json, json])
        assert.equal(asText(state), asText([value, value]), `${seed}`)
      } else {
        const where = isNulled || hasClass ? '' : `${dropped} is a`
        const names = (error: Error) =>
          error.name === 'StateNotSaved' && error.message.includes(`row 1: row${where}`)
        await assert.rejects(restored(chunks), names, `${seed}`)
      }
    }
    assert.equal(told.length, isLossy ? 1 : 0, `${seed}`)
  }
})

test('library: a second input is refused, also by checkMachine, unless it is undefined', () => {
  const refusal = { code: 'NO_EFFECT', final: true, message: /second input/ }
  assert.throws(() => encodeInvocation(machine, 'acquire', 'cron', [0]), refusal)
  assert.throws(() => checkMachine(typed, [['acquire', 'cron', 0] as never]), refusal)
  assert.equal(encodeInvocation(machine, 'acquire', 'cron', [undefined]), '["acquire","cron"]')
})

test('library: a command argument nested to the maximum depth can be saved in a snapshot, and a deeper one is rejected', async () => {
  const { replica, write } = opened()
  write('push', nested(MAX_INPUT_DEPTH))
  assert.equal(
    JSON.stringify((await restored(replica.snapshot())).state),
    JSON.stringify([nested(MAX_INPUT_DEPTH)]),
  )
  for (const levels of [MAX_INPUT_DEPTH + 1, 100_000]) {
    assert.throws(() => write('push', nested(levels)), {
      code: 'NO_EFFECT',
      final: true,
      message: /too deeply/,
    })
  }
})

test('library: a committed command that puts extremely deeply nested arrays into the state is applied, but taking a snapshot then fails', () => {
  const { replica, send } = opened()
  assert.deepEqual(send([`["push",${'['.repeat(100_000)}${']'.repeat(100_000)}]`]), ['[]'])
  assert.throws(() => [...replica.snapshot()], { name: 'StateNotSaved', message: /too deeply/ })
})

test('library: an oversized command result is not cached for deduplication, so a retry is told that the result was too large', async () => {
  const { replica, apply } = opened()
  const fits = MAX_KEPT_LENGTH - '[""]'.length
  const batch = (request: number, ...sizes: number[]) =>
    encodeWrites(
      'a',
      request,
      sizes.map((size) => `["repeat",${size}]`),
    )
  assert.equal(replica.respond(apply(batch(2, fits))).length, MAX_KEPT_LENGTH)
  replica.own?.await(3)
  assert.deepEqual(apply(batch(3, 1, fits, 2)), ['["x"]', LOST, '["xx"]'])
  assert.equal(String(replica.respond(apply(batch(3, 1, fits, 2), RETRY))), 'tooLarge')
  assert.equal(replica.own?.collected?.results[1]?.length, MAX_KEPT_LENGTH)
  assert.equal(replica.stateHash(), 'e5ae3c3a', 'nodes of other builds compute this hash')
  assert.throws(() => returnedValue('repeat', LOST), { code: 'OUTCOME_UNKNOWN' })

  const answer = ['[1]', `["${'x'.repeat(MAX_KEPT_LENGTH)}"]`]
  const sessions = [{ clientId: 'a', requestId: 2, asked: 0, answer }]
  const old = await restored(
    encodeSnapshot({ machine: 'list', hash: 0, commands: [], sessions }, ['7']),
  )
  assert.deepEqual([old.resultsOf('a', 2), old.state], [['[1]', LOST], [7]])
})

test('library: a promise or an error of another vm context has the result that nodes of other builds compute, so they do not diverge', () => {
  const resultOf = (command: () => unknown) =>
    execute({ ...machine, commands: { command } }, [], ['command'])
  assert.equal(resultOf(runInNewContext('() => Promise.resolve(1)')), '[{}]')
  assert.equal(resultOf(runInNewContext('() => { throw new Error("no") }')), '"Error: no"')
  assert.equal(
    resultOf(() => Promise.resolve(1)),
    '"a command must not return a promise"',
  )
  assert.equal(
    resultOf(() => assert.fail(new Error('no'))),
    '"no"',
  )
})

/** Never called: the compiler checks it. */
export function onlyOneInput(node: NodeOf<typeof typed>): Promise<string> {
  void node.write('acquire', 'cron')
  // @ts-expect-error: the second input would not reach the command
  void node.write('acquire', 'cron', 60_000)
  // @ts-expect-error: the input is missing
  void node.write('repeat')
  return node.write('repeat', 1)
}
