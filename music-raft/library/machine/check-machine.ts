import { messageOf } from '../../../common/errors.ts'
import { encodeInvocation, execute, hasThrown, type Invocation, type Result } from './command.ts'
import { difference } from './difference.ts'
import {
  type AnyMachine,
  type Commands,
  defineMachine,
  type InputOf,
  type Machine,
} from './machine.ts'
import { withSortedKeys } from './rebuilt-rows.ts'
import { reloaded, rowsOf } from './rows.ts'
import { watchTimeAndChance } from './time-and-chance.ts'

/** The states are compared at most this often, so that a long list does not take quadratic time. */
const MAX_COMPARISONS = 200
/** The second node runs this much later than the first, so that a clock that is not watched shows another time. */
const LAG_MS = 1.1

const UNREPEATABLE = 'it depends on time, chance, or a variable outside of its state'
const INCOMPLETE = 'save and load do not keep the whole state'

/**
 * For a test of your machine. Runs the commands as three nodes would: one, another one later, and one that keeps
 * restarting from snapshots. Throws an Error that says where they differ, or where the machine asks for the time or a
 * random value. It finds only what these commands reach. A command that changes the state and then throws passes, with a
 * process warning.
 */
export function checkMachine<State, C extends Commands<State>, Row>(
  machine: Machine<State, C, Row>,
  commands: Iterable<{ [N in keyof C]: readonly [name: N, ...input: InputOf<C[N]>] }[keyof C]>,
): void {
  const checked = defineMachine(machine) as unknown as AnyMachine
  const texts = Array.from(commands as Iterable<Invocation>, ([name, input, ...more]) =>
    encodeInvocation(checked, name, input, more),
  )
  const check = new Check(checked)
  watchTimeAndChance(
    () => check.run(texts),
    (source) => check.noteUse(source),
  )
  for (const warning of check.warnings.values()) process.emitWarning(warning)
}

class Check {
  /** By the name of the command. */
  readonly warnings = new Map<string, string>()
  /** For each command: how often it has thrown, and with which messages. */
  readonly #throws = new Map<string, { count: number; readonly messages: Set<string> }>()
  readonly #machine: AnyMachine
  #step = 'the initial state'
  #used: string | null = null

  constructor(machine: AnyMachine) {
    this.#machine = machine
  }

  noteUse(source: string): void {
    this.#used ??= source
  }

  /** `texts`: see `encodeInvocation`. */
  run(texts: readonly string[]): void {
    const machine = this.#machine
    const first = machine.initial()
    lag()
    const second = machine.initial()
    if (typeof first !== 'object' || first === null) {
      this.#fail('initial must return an object, because commands change the state in place')
    }
    if (first === second) this.#fail('initial must make a new state each time')
    let restarted = this.#compare(first, second, machine.initial())
    const interval = Math.ceil(texts.length / MAX_COMPARISONS)
    for (const [at, text] of texts.entries()) {
      const apply = (state: unknown): Result =>
        execute(machine, state, JSON.parse(text) as Invocation)
      const isCompared = (texts.length - 1 - at) % interval === 0
      this.#step = `command ${at + 1}, ${text.slice(0, 100)}`
      const expected = apply(first)
      if (hasThrown(expected)) this.#checkUnchanged(text, expected, second, first)
      if (isCompared) lag()
      this.#expect(UNREPEATABLE, otherResult(expected, apply(second)))
      this.#expect(INCOMPLETE, otherResult(expected, apply(restarted)))
      if (isCompared) restarted = this.#compare(first, second, restarted)
    }
  }

  /** Looks at the first throws of each command, and at later ones that have a new message. */
  #checkUnchanged(text: string, thrown: Result, before: unknown, after: unknown): void {
    const [name] = JSON.parse(text) as Invocation
    const seen = this.#throws.get(name) ?? { count: 0, messages: new Set<string>() }
    this.#throws.set(name, seen)
    const message = thrown.replace(/\d+/g, '')
    const isNew = !seen.messages.has(message) && seen.messages.size < MAX_COMPARISONS
    seen.messages.add(message)
    if (this.warnings.has(name) || (++seen.count > MAX_COMPARISONS && !isNew)) return
    const change = difference(before, after) ?? this.#changedRow(before, after)
    if (change === null) return
    this.warnings.set(
      name,
      `The machine "${this.#machine.name}" changes its state and then throws at ${this.#step}: ${change}. That change is not rolled back, so check the input first.`,
    )
  }

  #changedRow(before: unknown, after: unknown): string | null {
    try {
      return difference(this.#rows(before), this.#rows(after), 'rows')
    } catch {
      return null // whether the machine fails is decided by `#compare`
    }
  }

  #rows(state: unknown): string[] {
    return [...rowsOf(this.#machine, state)].filter((row) => row !== null).map(withSortedKeys)
  }

  /** Returns the third state after another restart. */
  #compare(first: unknown, second: unknown, third: unknown): unknown {
    this.#expect(UNREPEATABLE, difference(first, second))
    this.#expect(INCOMPLETE, difference(first, third))
    const restarted = this.#saving(() => reloaded(this.#machine, third))
    this.#expect(INCOMPLETE, difference(first, restarted))
    // Private fields show only in the rows.
    const rows = (state: unknown) => this.#saving(() => this.#rows(state))
    const expected = rows(first)
    this.#expect(UNREPEATABLE, difference(expected, rows(second), 'rows'))
    this.#expect(INCOMPLETE, difference(expected, rows(restarted), 'rows'))
    this.#expect('save changes the state', difference(first, restarted))
    return restarted
  }

  #saving<T>(work: () => T): T {
    try {
      return work()
    } catch (error) {
      return this.#fail(`save or load throws: ${messageOf(error)}`)
    }
  }

  #expect(problem: string, found: string | null): void {
    if (this.#used !== null) this.#fail(`it calls ${this.#used}; pass that value in the input`)
    if (found !== null) this.#fail(`${problem}: ${found}`)
  }

  #fail(problem: string): never {
    throw new Error(`The machine "${this.#machine.name}" fails at ${this.#step}: ${problem}.`)
  }
}

function otherResult(expected: Result, found: Result): string | null {
  if (withSortedKeys(found) === withSortedKeys(expected)) return null
  return `the result is ${found.slice(0, 100)} in place of ${expected.slice(0, 100)}`
}

function lag(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LAG_MS)
}
