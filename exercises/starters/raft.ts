// Raft: leader election and log replication, as in Figure 2 of Ongaro and Ousterhout, "In Search of
// an Understandable Consensus Algorithm". There are no snapshots and no changes of membership.
//
// The goal, in a cluster of 3, 4 or 5 nodes
// - A term has at most one leader.
// - Logs that have an entry with the same index and term are identical up to that entry.
// - All nodes apply the same commands in the same order. An applied entry is in the logs of more
//   than half of all nodes, stays there, and is in the log of every later leader.
// - While a majority can talk, it elects a leader and keeps it, and each of its nodes applies every
//   new command. Heartbeats every 50 ms and election timeouts of 150 to 300 ms work, and so do 1 s
//   and 1.5 to 3 s. Slowness earns advice. It is a failure only after 10 minutes.
//
// Elections first
// - With --part elections, the checker asks only for a leader, also after partitions and crashes.
//   That needs onMessage, onTimer and state(), with role and term, and io.persist for the term and
//   the vote. It needs no log, onCommand or io.apply.
//
// The model
// - This file is one node. It is run from the top at every start, so a crash erases all its
//   variables and timers. Only what you gave to io.persist survives.
// - A node can crash between any two calls of io. It restarts at once.
// - A message can be lost, overtaken or doubled, and can arrive much later, even after a restart.
//   It is never changed. Without faults, it takes 5 ms. A node can be cut off for many minutes.
// - The timers of one node fire in order. Timers of different nodes keep no order: 3 s on one node
//   can be over before 10 ms on another. So safety must never depend on time.
// - Handlers run one at a time, and take no time. There is no await, setTimeout or require, and
//   only types can be imported.
// - Math.random(), Date.now() and new Date() are simulated. Each node has its own clock, which
//   begins at 0 and survives a crash. console.log() writes into the diagram.
// - A crash also erases the state machine. After every start, apply the entries from index 1 again,
//   as you learn that they are committed.
// - A leader may append a no-op of its own. Its command is null, and it is applied like any other.

declare const io: {
  /** The name of this node: 'n1', 'n2' and so on. */
  readonly id: string
  /** The names of all other nodes. They never change. */
  readonly peers: readonly string[]
  /** Sends a copy of the message to one peer. You choose types and fields: any JSON. */
  send(to: string, message: { type: string; [field: string]: any }): void
  /** Calls onTimer(name) once, after this time. Setting a timer again replaces it. */
  setTimer(name: string, ms: number): void
  clearTimer(name: string): void
  /** Replaces the whole disk, atomically and at once. It takes any JSON, so no Set or Map. */
  persist(value: unknown): void
  /** What the disk held when this node started, or null. */
  readonly saved: any
  /** Hands a committed entry to the state machine: index 1, 2, 3 and so on, each once. */
  apply(index: number, command: string | null): void
}

type Message = { type: string; [field: string]: any }
type Role = 'follower' | 'candidate' | 'leader'
type Entry = { term: number; command: string | null }

// Code here runs at every start: read io.saved, and set your first timer.

export function onMessage(from: string, message: Message): void {}

export function onTimer(name: string): void {}

/** A client's command, which needs no answer. It comes only while state() says that you lead. */
export function onCommand(command: string): void {}

/**
 * The checker calls this at any time, so it must change nothing. log[0] is the entry with index 1:
 * { term, command }. The role is 'follower', 'candidate' or 'leader'. The first election has term 1.
 */
export function state(): { role: Role; term: number; log: readonly Entry[] } {
  return { role: 'follower', term: 0, log: [] }
}
