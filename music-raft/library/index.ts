/// <reference types="node" preserve="true" />

// `votelab/raft`: replicates a state machine of any program. docs/LIBRARY.md is its manual. What is exported here stays.

export { checkMachine } from './check-machine.ts'
export { RaftError } from './error.ts'
export { defineMachine, type Machine } from './machine.ts'
export { openRaft } from './open.ts'
export type { RaftOptions } from './options.ts'
export type { NodeOf, RaftNode, RaftStatus, ReadOptions } from './raft-node.ts'
export { restoreBackup } from './restore.ts'
