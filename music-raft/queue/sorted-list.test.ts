import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { SortedList } from './sorted-list.ts'

const byNumber = (a: number, b: number) => a - b

test('SortedList behaves like an array that is sorted after each change', () => {
  const changes = fc.array(fc.tuple(fc.integer({ min: 0, max: 3000 }), fc.boolean()), {
    maxLength: 3000,
    size: 'max',
  })
  fc.assert(
    fc.property(changes, fc.nat(2000), fc.nat(600), (all, from, length) => {
      const begun = Array.from({ length: 1500 }, (_, i) => 2 * i)
      const list = new SortedList(byNumber, begun)
      const plain = new Set(begun)
      for (const [number, adds] of all) {
        if (adds === plain.has(number)) continue
        if (adds) {
          plain.add(number)
          list.add(number)
        } else {
          plain.delete(number)
          list.remove(number)
        }
      }
      const sorted = [...plain].sort(byNumber)
      assert.equal(list.size, sorted.length)
      assert.equal(list.first, sorted[0])
      assert.deepEqual(list.slice(), sorted)
      assert.deepEqual(list.slice(from, from + length), sorted.slice(from, from + length))
      for (const number of [0, from, 3001]) {
        assert.equal(list.countBefore(number), sorted.filter((other) => other < number).length)
      }
    }),
    { numRuns: 30 },
  )
})

test('sorted list: grows from empty to many items and shrinks back', () => {
  const list = new SortedList(byNumber)
  assert.deepEqual([list.size, list.first, list.slice()], [0, undefined, []])
  for (let i = 0; i < 5000; i++) list.add((i * 1237) % 5000)
  for (let i = 0; i < 5000; i++) {
    assert.equal(list.first, i)
    if (i % 2 === 0) list.removeFirst()
    else list.remove(i)
    list.remove(i)
  }
  assert.deepEqual([list.size, list.slice()], [0, []])
})
