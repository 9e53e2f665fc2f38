import { defineMachine } from 'votelab/raft'

/** Keys with JSON values. Every node runs the same commands in the same order. */
export const machine = defineMachine({
  name: 'key-value',
  initial: () => new Map(),
  commands: {
    put(values, { key, value }) {
      values.set(key, value)
    },
    /** Returns whether there was such a key. */
    delete(values, { key }) {
      return values.delete(key)
    },
    /** Adds to a number and returns the sum. A missing key counts as 0. */
    add(values, { key, amount }) {
      const before = values.get(key) ?? 0
      if (![before, amount, before + amount].every(Number.isFinite)) {
        throw new TypeError('only numbers can be added')
      }
      values.set(key, before + amount)
      return before + amount
    },
  },
  save: (values) => values.entries(),
  load: (rows) => new Map(rows),
})
