import { messageOf } from '../../common/errors.ts'
import { RaftError } from './error.ts'
import type { AnyMachine } from './machine.ts'

// One call of a command, and its result. Both travel as JSON text, also within a node, so every node sees the same values.

/** The name of a command, and its input if it has one. */
export type Invocation = readonly [name: string, input?: unknown]

/** JSON text: `[value]` or `[]` if the command returned, and the message as a string if it threw. */
export type Result = string

const MAX_MESSAGE_LENGTH = 4096

/** Returns the JSON text of an Invocation. Throws RaftError. */
export function encodeInvocation(machine: AnyMachine, name: string, input: unknown): string {
  if (typeof name !== 'string' || !Object.hasOwn(machine.commands, name)) {
    throw new RaftError('NO_EFFECT', `"${machine.name}" has no command "${String(name)}".`)
  }
  try {
    return JSON.stringify(input === undefined ? [name] : [name, input])
  } catch (cause) {
    const message = `The input of "${name}" is not JSON: ${messageOf(cause)}`
    throw new RaftError('NO_EFFECT', message, { cause })
  }
}

/** Runs a command that the machine has. Never throws. */
export function execute(machine: AnyMachine, state: unknown, [name, input]: Invocation): Result {
  try {
    const value = machine.commands[name]?.(state, input as never)
    if (value instanceof Promise) {
      value.catch(() => undefined) // an unhandled rejection would end the process of every node
      throw new TypeError('a command must not return a promise')
    }
    return value === undefined ? '[]' : JSON.stringify([value])
  } catch (error) {
    return JSON.stringify(describe(error).slice(0, MAX_MESSAGE_LENGTH))
  }
}

/** Anything can be thrown, also what has no text. */
function describe(error: unknown): string {
  try {
    return String(messageOf(error))
  } catch {
    return 'a value that has no text'
  }
}

export function hasThrown(result: Result): boolean {
  return result.startsWith('"')
}

/** The value that the command returned. Throws RaftError if it threw. */
export function returnedValue(name: string, result: Result): unknown {
  if (!hasThrown(result)) return (JSON.parse(result) as unknown[])[0]
  const cause = new Error(JSON.parse(result) as string)
  throw new RaftError('COMMAND_THREW', `The command "${name}" threw: ${cause.message}`, { cause })
}

/** The rows of a state, each as JSON text. They are complete on return, so later commands cannot change them. */
export function savedRows(machine: AnyMachine, state: unknown): string[] {
  const rows = machine.save(state)
  // Array.from would take any other object for an empty list.
  if (typeof rows !== 'object' || rows === null || !(Symbol.iterator in rows)) {
    throw new TypeError('save must return an iterable of rows, such as an array')
  }
  return Array.from(rows, (row) => JSON.stringify(row) ?? 'null')
}

/** The state that a node has after it has loaded a snapshot of this one. */
export function reloaded(machine: AnyMachine, state: unknown): unknown {
  return machine.load(savedRows(machine, state).map((row): unknown => JSON.parse(row)))
}
