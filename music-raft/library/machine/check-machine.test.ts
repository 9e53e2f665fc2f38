import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { test } from 'node:test'
import { freezeDate } from '../../../test/support/replaced-date.ts'
import { exampleMachine } from '../test/example.ts'
import { checkMachine } from './check-machine.ts'
import { defineMachine } from './machine.ts'

interface State {
  items: Map<string, unknown>
  count: number
}

/** Checks a machine that is sound until `changes` replace parts of it. `value` makes what its command stores. */
function check(value: (state: State) => unknown, changes: object = {}, times = 3): void {
  const machine = defineMachine({
    name: 'things',
    initial: (): State => ({ items: new Map(), count: 0 }),
    commands: {
      store(state, key: string) {
        state.items.set(key, value(state))
        state.count += 1
      },
    },
    save: ({ items, count }) => [{ items: [...items], count }],
    load: ([row]) => ({ items: new Map(row?.items), count: row?.count ?? 0 }),
    ...changes,
  })
  checkMachine(
    machine,
    Array.from({ length: times }, (_, at) => ['store', `k${at}`] as const),
  )
}

test('the test helper that checks a state machine for determinism and complete snapshots passes a correct one, even if a command throws', async () => {
  checkMachine(await exampleMachine(), [
    ['put', { key: 'a', value: { b: [1, null] } }],
    ['add', { key: 'a', amount: 1 }],
    ['add', { key: 'n', amount: 1 }],
    ['delete', { key: 'a' }],
  ])
})

test('the determinism check for state machines raises no false alarm on undefined fields, prototype-less objects or a constant date', () => {
  check(() => ({ missing: undefined }))
  check(() => Object.assign(Object.create(null), { a: 1 }))
  check(() => new Date(5).toISOString())
  check(({ count }) => count, {}, 1000)
})

const { now } = Date
let outside = 0
for (const [what, value, report] of [
  ['a rare use of Math.random', () => Math.random() < 1e-9, /calls Math\.random\(\)/],
  ['a comparison with Date.now', () => Date.now() > 0, /calls Date\.now\(\)/],
  ['the year', () => new Date().getFullYear(), /calls new Date\(\)/],
  ['performance.now', () => performance.now() > 0, /calls performance\.now\(\)/],
  ['process.hrtime.bigint', () => process.hrtime.bigint() > 0n, /calls process\.hrtime\.bigint/],
  ['the global crypto', () => crypto.randomUUID().length, /calls crypto\.randomUUID/],
  ['an import from node:crypto', () => randomUUID(), /time, chance.*state\.items\.get\('k0'\)/],
  ['a clock that was kept before', () => now(), /depends on time/],
  ['a variable outside of the state', () => outside++, /depends on time.* is 1 in place of 0/],
  ['a Set, which JSON empties', () => new Set([1]), /save and load .* is \{\} in place of Set/],
  ['a Date, which JSON makes a string', () => new Date(5), /save and load/],
  ['an invalid Date', () => new Date(Number.NaN), /save and load .* in place of Invalid Date/],
  ['a BigInt', () => 1n, /save or load throws: .*BigInt/],
] as const) {
  test(`the determinism and snapshot check rejects a state machine that uses ${what}, and restores the globals it stubbed, such as Date`, () => {
    const globals = () => [Date, Date.now, Math.random, performance.now, process.hrtime.bigint]
    const before = globals()
    assert.throws(() => check(value), report)
    assert.throws(() => check(value), /fails at command 1, \["store","k0"\]/)
    assert.deepEqual(globals(), before)
  })
}

test('the determinism check notices the clocks of fake timers, which were installed after the import', (context) => {
  const real = { performance, hrtime: process.hrtime }
  context.after(freezeDate(5))
  context.after(() => {
    globalThis.performance = real.performance
    process.hrtime = real.hrtime
  })
  globalThis.performance = { now: () => 5 } as typeof performance
  process.hrtime = Object.assign((): [number, number] => [0, 5], { bigint: () => 5n })
  assert.throws(() => check(() => Date.now()), /calls Date\.now\(\)/)
  assert.throws(() => check(() => new Date().getFullYear()), /calls new Date\(\)/)
  assert.throws(() => check(() => performance.now()), /calls performance\.now\(\)/)
  assert.throws(() => check(() => `${process.hrtime.bigint()}`), /calls process\.hrtime\.bigint/)
})

test('the snapshot check takes a date of fake timers for an ordinary one, but not that of another subclass', (context) => {
  class Day extends Date {}
  const made = new Date(5)
  context.after(freezeDate(0))
  const loading = (date: Date) => () => {
    const load = ([row]: State[]) => ({
      ...row,
      items: new Map([...(row?.items ?? [])].map(([key]) => [key, date])),
    })
    check(() => made, { load })
  }
  loading(new Date(5))()
  assert.throws(loading(new Date(6)), /save and load/)
  assert.throws(loading(new Day(5)), /save and load/)
})

test('the snapshot check compares the values of a Map whose keys are objects', () => {
  const loading = (count: number) => () => {
    const mapOf = (value: number) => new Map([[{ id: 1 }, { count: value }]])
    const load = ([row]: State[]) => ({
      ...row,
      items: new Map([...(row?.items ?? [])].map(([key]) => [key, mapOf(count)])),
    })
    const save = ({ items, count }: State) => [
      { items: [...items.keys()].map((key) => [key]), count },
    ]
    check(() => mapOf(1), { save, load })
  }
  loading(1)()
  assert.throws(loading(2), /save and load .* state\.items\.get\('k0'\)/)
})

test('the test helper for users’ state machines detects a field left out of snapshots, even if no command’s result depends on it', () => {
  const save = ({ items }: State) => [{ items: [...items] }]
  assert.throws(() => check(() => 1, { save }), /state\.count is 0 in place of 1/)
})

test('the test helper for users’ state machines detects a #private field that is lost when a snapshot is saved and restored', () => {
  class Tickets {
    #next = 0
    take = () => this.#next++
  }
  const machine = defineMachine({
    name: 'tickets',
    initial: () => new Tickets(),
    commands: { take: (tickets) => tickets.take() },
    save: () => [],
    load: () => new Tickets(),
  })
  assert.throws(() => checkMachine(machine, [['take'], ['take']]), /command 2.*save and load/)
})

test('the determinism check rejects a state machine whose initial state is shared between instances, random, or not an object', () => {
  const shared = { items: new Map(), count: 0 }
  assert.throws(() => check(() => 1, { initial: () => shared }), /a new state each time/)
  const initial = () => ({ ...shared, count: Math.random() })
  assert.throws(() => check(() => 1, { initial }), /the initial state: it calls Math\.random/)
  assert.throws(() => check(() => 1, { initial: () => 0 }), /must return an object/)
})

test('validating a malformed state machine definition, such as one with no commands, gives an error that names the invalid property', () => {
  for (const [changes, problem] of [
    [{ name: '' }, /name must be/],
    [{ name: 'n'.repeat(101) }, /name must be/],
    [{ commands: {} }, /commands must be/],
    [{ commands: { store: 1 } }, /commands\.store must be a function/],
    [{ commands: { store: async () => 1 } }, /commands\.store must not be async/],
    [{ commands: { other: () => 1 } }, /has no command "store"/],
    [{ load: undefined }, /load must be a function/],
  ] as const) {
    assert.throws(() => check(() => 1, changes), { name: 'RaftError', message: problem })
  }
  check(() => 1, { name: 'n'.repeat(100) })
})

test('the check of a user’s state machine warns once if a command mutates the state and then throws, but not if it throws first', (context) => {
  const { mock } = context.mock.method(process, 'emitWarning', () => undefined)
  check(() => assert.fail('before any change'))
  assert.equal(mock.callCount(), 0)
  const store = (state: State, key: string) => {
    if (Number(key.slice(1)) < 250) throw new Error('refused')
    state.count += 1
    throw new Error('too late')
  }
  check(() => 1, { commands: { store } }, 260)
  assert.equal(mock.callCount(), 1)
  assert.match(String(mock.calls[0]?.arguments[0]), /then throws at command 251.*state\.count is 1/)
})

test('a last command that looks at a private field shows that save loses it', () => {
  class Account {
    #balance = 0
    get balance(): number {
      return this.#balance
    }
    pay(amount: number): void {
      this.#balance += amount
    }
  }
  const machine = defineMachine({
    name: 'accounts',
    initial: () => new Map([['ann', new Account()]]),
    commands: { pay: (accounts, amount: number) => accounts.get('ann')?.pay(amount) },
    save: (accounts) => accounts.keys(),
    load: (names) => new Map(names.map((name) => [name, new Account()])),
  })
  checkMachine(machine, [['pay', 5]])
  const look = (accounts: Map<string, Account>) => accounts.get('ann')?.balance
  assert.throws(
    () =>
      checkMachine({ ...machine, commands: { ...machine.commands, look } }, [['pay', 5], ['look']]),
    /save and load do not keep the whole state: the result is \[?0\]? in place of \[?5/,
  )
})
