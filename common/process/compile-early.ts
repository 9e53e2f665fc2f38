import { setFlagsFromString } from 'node:v8'

/**
 * With these flags, V8 optimizes functions after fewer calls, which helps a node that has few calls at a time. They
 * cannot stand on the command line: a process would spend more on compiling its start and its heartbeats than it ever
 * gets back. Node.js does not promise that flags can be set at run time, so only tested versions get them.
 */
const FLAGS: Readonly<Record<string, readonly string[]>> = {
  20: ['--interrupt-budget=8000'],
  24: [
    '--invocation-count-for-maglev=50',
    '--invocation-count-for-turbofan=400',
    '--minimum-invocations-after-ic-update=50',
  ],
}

/**
 * A node is busy when it sends and receives this many RPCs in this time. Heartbeats and an election are far fewer. The
 * flags must come soon, because V8 applies them to a function only after its current count of calls has run out.
 */
const BUSY = { rpcs: 100, withinMs: 2000 }

/** The flags that are still to be set. */
let pending: readonly string[] = []
let rpcs = 0
let countingSince = Number.NEGATIVE_INFINITY

/** To be called when a node has started. Other programs get no flags. */
export function compileEarlyOnceBusy(): void {
  pending = FLAGS[Number.parseInt(process.versions.node, 10)] ?? []
}

/** To be called for each RPC. Counting them needs no timer, which would wake an idle process. */
export function countRpc(): void {
  if (pending.length === 0) return
  const now = performance.now()
  if (now - countingSince > BUSY.withinMs) {
    countingSince = now
    rpcs = 0
  }
  rpcs += 1
  if (rpcs < BUSY.rpcs) return
  for (const flag of pending) setFlagsFromString(flag)
  pending = []
}
