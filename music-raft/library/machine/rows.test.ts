import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Replica } from '../replica/replica.ts'
import { checkMachine } from './check-machine.ts'
import type { AnyMachine } from './machine.ts'
import { Warnings } from './warnings.ts'

interface Item {
  readonly text: string
  readonly derived: unknown
}

class Letters {
  readonly #text: string
  constructor(text: string) {
    this.#text = text
  }
  *[Symbol.iterator](): Generator<string> {
    yield* this.#text
  }
}

const asSet = (text: string): Set<string> => new Set(text)

/** A replica with two items. Its `load` rebuilds their derived fields, and then calls `after`. */
function opened(derive: (text: string) => unknown, after = (items: Item[]): Item[] => items) {
  const seen = { loads: 0, warnings: [] as string[] }
  const itemOf = (text: string): Item => ({ text, derived: derive(text) })
  const machine = {
    name: 'items',
    initial: () => ['ab', 'cd'].map(itemOf),
    commands: { add: (items: Item[], text: string) => items.push(itemOf(text)) },
    save: (items: Item[]) => items,
    load(rows: Item[]) {
      seen.loads += 1
      return after(rows.map(({ text }) => itemOf(text)))
    },
  }
  const warnings = new Warnings((text) => seen.warnings.push(text))
  return { machine, seen, replica: new Replica(machine as unknown as AnyMachine, warnings) }
}

for (const [kind, derive] of Object.entries({
  Set: asSet,
  RegExp: (text: string) => new RegExp(text, 'i'),
  Map: (text: string) => new Map([[1, { letters: asSet(text) }]]),
  Letters: (text: string) => new Letters(text),
})) {
  test(`library: taking a snapshot of a state with a non-JSON ${kind} field fails unless the state machine can recompute the field on restore`, () => {
    const { machine, replica, seen } = opened(derive)
    for (const chunks of [replica.snapshot(), replica.backup()]) {
      assert.match(String(Buffer.concat([...chunks])), /\n\{"text":"cd","derived":\{\}\}\n$/)
    }
    assert.deepEqual([seen.loads, seen.warnings.length], [2, 1])
    assert.match(seen.warnings[0] ?? '', /row\.derived is a .*Leave derived fields out/)
    checkMachine(machine, [['add', 'ef']])

    const items = replica.state as Item[]
    items.push({ text: 'ef', derived: derive('other') })
    for (const chunks of [replica.snapshot(), replica.backup()]) {
      assert.throws(() => [...chunks], { name: 'StateNotSaved', message: /row 3: row\.derived/ })
    }
  })
}

test('library: when a new snapshot is loaded back to verify it, reordered records or extra fields pass, but changed values fail', () => {
  const save = (after: (items: Item[]) => Item[]) => [...opened(asSet, after).replica.snapshot()]
  save((items) => items.map(({ text, derived }) => ({ derived, text })).reverse())
  save((items) => items.map((item) => ({ ...item, added: 1 })))
  const swap = (items: Item[]) =>
    items.map(({ text }, at) => ({ text, derived: items[1 - at]?.derived }))
  for (const after of [swap, () => [], () => assert.fail('load throws')]) {
    assert.throws(() => save(after), { name: 'StateNotSaved' })
  }
})

test('library: taking a snapshot fails if the state machine’s state holds a WeakMap or an iterator', () => {
  for (const derive of [() => new WeakMap(), (text: string) => asSet(text).values()]) {
    assert.throws(() => [...opened(derive).replica.snapshot()], { name: 'StateNotSaved' })
  }
})

test('library: a snapshot of a state that holds only plain JSON values is taken without loading it back to verify it', () => {
  const { replica, seen } = opened((text) => [...text])
  Array.from(replica.snapshot())
  assert.deepEqual(seen, { loads: 0, warnings: [] })
})
