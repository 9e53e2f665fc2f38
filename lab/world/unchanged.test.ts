import assert from 'node:assert/strict'
import { test } from 'node:test'
import { unchanged } from './unchanged.ts'

const VIEWS = [
  { log: [], timer: null },
  { log: [], timer: { from: 1 } },
  { log: [], timer: { from: 2 } },
  { log: [], timer: { from: 1, until: 2 } },
  { log: [], timer: { until: 1 } },
  { log: [{ term: 1 }], timer: null },
  { log: [{ term: 2 }], timer: null },
  { log: [{ term: 1 }, { term: 1 }], timer: null },
]

test('unchanged keeps the old view only if the new view has the same content at every depth', () => {
  for (const before of VIEWS) {
    for (const other of VIEWS) {
      const now = structuredClone(other)
      assert.equal(unchanged(before, now), before === other ? before : now)
    }
  }
})
