import assert from 'node:assert/strict'
import { CONFIG, NOOP } from '../raft/messages.ts'

/** The entry that sets the cluster id (cluster-id.ts). */
export const CLUSTER = 'CLUSTER'
/** The entry that makes all nodes compare their states (state-check.ts). */
export const CHECK = 'CHECK'

/** The kinds of entries that every node has, whatever its state machine is. No client sends them. */
export const INTERNAL_KINDS: ReadonlySet<string> = new Set([NOOP, CONFIG, CLUSTER, CHECK])

/** The name of a kind consists of capital letters, like ADD. */
export const KIND_NAME = /^[A-Z]{1,16}$/

/**
 * Every kind of log entry that a node knows, with the version of the log that brought it. Whoever adds a kind gives it
 * a version above all others, and above that of OLDEST_PEER. A node tells its version with every message to another one.
 * The leader takes an entry of a new kind only when all members know that kind. This allows rolling upgrades.
 */
export type EntryKinds = ReadonlyMap<string, number>

/** The kinds of a state machine, and the internal ones. Throws if the log could not hold one of them. */
export function entryKinds(ofMachine: Readonly<Record<string, number>>): EntryKinds {
  const kinds = new Map([...INTERNAL_KINDS].map((kind) => [kind, 1]))
  for (const [kind, version] of Object.entries(ofMachine)) {
    assert(KIND_NAME.test(kind), `the kind of entry ${kind} must be 1 to 16 capital letters`)
    assert(!kinds.has(kind), `the kind of entry ${kind} is reserved`)
    assert(
      Number.isInteger(version) && version >= 1 && version < 2 ** 31,
      `the version of the kind of entry ${kind} must be an integer from 1 to 2147483647`,
    )
    kinds.set(kind, version)
  }
  return kinds
}
