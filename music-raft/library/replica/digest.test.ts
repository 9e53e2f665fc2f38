import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { withSortedKeys } from '../machine/rebuilt-rows.ts'
import { digestOf } from './digest.ts'

const of = (value: unknown): number => digestOf(JSON.stringify([value]))

test('library: the digest of a result ignores the order of keys', () => {
  fc.assert(
    fc.property(fc.json(), (text) => of(JSON.parse(text)) === of(JSON.parse(withSortedKeys(text)))),
    { seed: 1, numRuns: 1000 },
  )
  assert.equal(
    of({ a: [1, { x: '"},', y: '\\' }], b: { c: 1, d: [] } }),
    of({ b: { d: [], c: 1 }, a: [1, { y: '\\', x: '"},' }] }),
  )
})

test('library: the digest of a result ignores nothing else', () => {
  const different: unknown[] = [
    [[1, 2], [2, 1], { a: [1, 2, 3] }, { a: [1, 3, 2] }],
    [{ a: { x: 1 }, b: { x: 2 } }, { a: { x: 2 }, b: { x: 1 } }, [{ a: 1 }, {}], [{}, { a: 1 }]],
    [{ a: 'x,y,z' }, { a: 'x,z,y' }, { a: '",y,z' }, { a: '",z,y' }, {}, [], '', null, true, false],
  ].flat(1)
  for (let a = 0; a < 100; a += 1) for (let b = 0; b < 100; b += 1) different.push({ a, b })
  assert.equal(new Set(different.map(of)).size, different.length)
})

test('library: the digest of a result is that which disks and other nodes hold', () => {
  assert.equal(of({ id: 7, tags: ['a', { b: '\n€' }] }), 229_295_711)
})
