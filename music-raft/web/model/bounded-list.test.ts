import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { BoundedList } from './bounded-list.ts'

test('BoundedList keeps the most recent items in order', () => {
  fc.assert(
    fc.property(fc.array(fc.integer()), fc.integer({ min: 1, max: 9 }), (items, capacity) => {
      const kept = new BoundedList<number>(capacity)
      for (const item of items) kept.push(item)
      assert.deepEqual([...kept], items.slice(-capacity))
      assert.equal(kept.at(-1), items.at(-1))
      assert.equal(kept.at(capacity), undefined)
    }),
  )
})
