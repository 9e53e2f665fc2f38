import { PerformanceObserver } from 'node:perf_hooks'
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
 * A process is busy when it has used this share of a core in so many intervals in a row. The end of its start and the
 * first election can fill two of them.
 */
const BUSY = { share: 0.02, intervals: 3, minIntervalMs: 2000 }

/**
 * To be called when the process has started. Resolves when the flags are set. An interval ends with a garbage
 * collection, because a timer would wake an idle process.
 */
export function compileEarlyOnceBusy(): Promise<void> {
  const flags = FLAGS[Number.parseInt(process.versions.node, 10)]
  if (flags === undefined) return Promise.resolve()
  let began = { at: performance.now(), usage: process.cpuUsage() }
  let busyIntervals = 0
  return new Promise((resolve) => {
    new PerformanceObserver((_collections, observer) => {
      const ms = performance.now() - began.at
      if (ms < BUSY.minIntervalMs) return
      const { user, system } = process.cpuUsage(began.usage)
      began = { at: performance.now(), usage: process.cpuUsage() }
      busyIntervals = (user + system) / 1000 > BUSY.share * ms ? busyIntervals + 1 : 0
      if (busyIntervals < BUSY.intervals) return
      observer.disconnect()
      for (const flag of flags) setFlagsFromString(flag)
      resolve()
    }).observe({ type: 'gc' })
  })
}
