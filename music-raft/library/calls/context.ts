import { AsyncResource } from 'node:async_hooks'

// Timers, sockets and promises inherit the AsyncLocalStorage context of the code that creates them. A node does the work
// of many callers at once, so it must inherit from none of them.

const TYPE = 'votelab/raft'
const neutral = new AsyncResource(TYPE)

/** Runs `work`, and all that it starts, in the context in which the library was imported. */
export function withoutContext<T>(work: () => T): T {
  return neutral.runInAsyncScope(work)
}

/** The result runs `query` in the present context, whoever calls it. */
export function withThisContext<State, T>(query: (state: State) => T): (state: State) => T {
  const resource = new AsyncResource(TYPE)
  return (state) => resource.runInAsyncScope(query, undefined, state)
}
