// The globals that the learner's file gets in place of the real ones. They make runs repeatable. They are no sandbox.

import { LoopWatch } from './loop-watch.ts'
import { NO_IMPORTS, NO_WAITING } from './syntax.ts'
import { UsageError } from './usage-error.ts'

const NO_TIMERS = 'Time is simulated here, so use io.setTimer(name, ms) and io.clearTimer(name).'
const NO_EXIT = 'All nodes share one process, so throw an error instead of ending it.'

/** What the globals need from the simulation. Time and chance are those of the node whose code is running. */
export interface Host {
  now(): number
  random(): number
  print(values: readonly unknown[]): void
  /** Ends the run, even if the learner's code catches what this throws. */
  stop(usageError: UsageError): never
}

export function globalsOf(host: () => Host): Readonly<Record<string, unknown>> {
  const now = () => host().now()
  const stop = (usageError: UsageError) => host().stop(usageError)
  const refused = (reason: string) => {
    const refuse = () => stop(new UsageError(reason))
    return new Proxy(class {}, { apply: refuse, construct: refuse, get: refuse })
  }
  return {
    Math: { __proto__: Math, random: () => host().random() },
    Date: simulatedDate(now),
    performance: { now },
    console: simulatedConsole((...values) => host().print(values)),
    process: { __proto__: process, exit: refused(NO_EXIT), nextTick: refused(NO_WAITING) },
    setTimeout: refused(NO_TIMERS),
    setInterval: refused(NO_TIMERS),
    setImmediate: refused(NO_TIMERS),
    queueMicrotask: refused(NO_WAITING),
    Promise: refused(NO_WAITING),
    require: refused(NO_IMPORTS),
    __watchLoop: (line: number) => new LoopWatch(line, stop),
  }
}

function simulatedDate(now: () => number): DateConstructor {
  return new Proxy(Date, {
    apply: () => new Date(now()).toString(),
    construct: (real, values) => Reflect.construct(real, values.length === 0 ? [now()] : values),
    get: (real, name) => (name === 'now' ? now : Reflect.get(real, name)),
  })
}

function simulatedConsole(print: (...values: unknown[]) => void): object {
  return {
    ...Object.fromEntries(Object.keys(console).map((method) => [method, print])),
    assert(isTrue: unknown, ...values: unknown[]) {
      if (!isTrue) print('Assertion failed', ...values)
    },
  }
}
