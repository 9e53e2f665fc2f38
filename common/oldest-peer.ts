/**
 * The oldest release whose nodes may run beside those of this build, and the newest version of the Raft log that it
 * knows. A new kind of log entry, of any state machine, gets a higher one (music-raft/shell/entry-kinds.ts).
 */
export const OLDEST_PEER = { release: '2.3.0', logVersion: 3 } as const
