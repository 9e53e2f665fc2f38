import { type Command, InvalidArgumentError } from 'commander'

/** The options that every command takes. */
export interface GlobalOptions {
  readonly endpoints: string
  readonly timeout: number
  readonly json: boolean
  readonly quiet: boolean
  readonly verbose: boolean
  readonly stale: boolean
  readonly clientId?: string
  readonly requestId?: number
}

/** The options that name what a command acts on, or which way. */
const TARGETS = /^(cluster|data|endpoints|node|from|to|id|up|client-id|request-id)$/

/** Refuses such an option if it comes with two values, because only the last one would count. */
export function refuseTwoTargets(command: Command, seen = new Map<string, string>()): void {
  for (const name of command.options
    .map((option) => option.name())
    .filter((each) => TARGETS.test(each))) {
    command.on(`option:${name}`, (value: string) => {
      if ((seen.get(name) ?? value) !== value)
        command.error(`error: --${name} takes one value, and was given two`)
      seen.set(name, value)
    })
  }
  for (const below of command.commands) refuseTwoTargets(below, seen)
}

// Parsers of option values. All throw commander's InvalidArgumentError, which exits with usage.

/** A node's id, from `2` or `raft-node2`. 0: no node is meant. */
export const nodeOrNone = (text: string): number => wholeNumber(text.replace(/^raft-node/, ''))

export function nodeId(text: string): number {
  const id = nodeOrNone(text)
  if (id < 1) throw new InvalidArgumentError('it must be the id of a node: 1 or more.')
  return id
}

export function wholeNumber(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError('it must be a whole number.')
  return Number(text)
}

/** Any number of up to nine digits. The cluster checks whether the value makes sense. */
export function seconds(text: string): number {
  if (!/^-?\d{1,9}$/.test(text)) {
    throw new InvalidArgumentError('it must be a whole number of seconds.')
  }
  return Number(text)
}

export function trueOrFalse(text: string): boolean {
  if (text !== 'true' && text !== 'false')
    throw new InvalidArgumentError('it must be true or false.')
  return text === 'true'
}

/** `5`, `2.5s` or `300ms`. Returns milliseconds. */
export function duration(text: string): number {
  const [, amount, unit] = /^(\d{1,6}(?:\.\d{1,3})?)(ms|s)?$/.exec(text) ?? []
  const ms = Number(amount) * (unit === 'ms' ? 1 : 1000)
  if (amount === undefined || ms < 1) {
    throw new InvalidArgumentError('it must be a time like 5, 2.5s or 300ms.')
  }
  return Math.round(ms)
}

export function rowNumber(text: string): number {
  const row = wholeNumber(text)
  if (row < 1) throw new InvalidArgumentError('rows are counted from 1, without the heading.')
  return row
}

/** A column of a list: its number if the text is one, or else its heading. */
export function column(text: string): string | number {
  if (text.trim() === '')
    throw new InvalidArgumentError('it must be a heading, or a number from 1.')
  return /^\d{1,6}$/.test(text) ? Number(text) : text
}

/** The address at which other nodes reach a node. */
export function address(text: string): string {
  if (!/^(\[[0-9A-Fa-f:.]+\]|[0-9A-Za-z._-]+):\d{1,5}$/.test(text)) {
    throw new InvalidArgumentError(
      'it must be host:port, like the addresses that the command members lists.',
    )
  }
  return text
}

export function clientId(text: string): string {
  if (!/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(text)) {
    throw new InvalidArgumentError('it must be a UUID.')
  }
  return text.toLowerCase()
}
