import { executionAsyncResource } from 'node:async_hooks'

/**
 * V8 forgets the shape of the objects that `process.nextTick` makes, if none of them is alive at such a collection. On
 * Node 24, every later call then takes ten times as long. So one of them is kept.
 */
const ticks: object[] = []

/** An idle process would keep the garbage of its start for two minutes. `gc` exists only with --expose-gc. */
export async function collectStartGarbage(): Promise<void> {
  ticks.push(
    await new Promise((resolve) => process.nextTick(() => resolve(executionAsyncResource()))),
  )
  globalThis.gc?.({ type: 'major', execution: 'sync', flavor: 'last-resort' })
}
