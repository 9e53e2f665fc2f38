import assert from 'node:assert/strict'
import { test } from 'node:test'
import { areGone, overtakes } from './overtaking.ts'
import { pictureOf } from './shelf.ts'

test('gallery: a change overtakes an earlier one only if it has stored or deleted a copy that the earlier one was for', () => {
  const earlier = { kind: 'remove', filename: 'a', nodes: ['n1'] } as const
  const later = { kind: 'upload', filename: 'a', nodes: null } as const
  assert.ok(overtakes(later, earlier))
  assert.ok(overtakes({ ...later, nodes: ['n1', 'n2'] }, earlier))
  assert.ok(overtakes({ ...later, nodes: ['n2'] }, { ...earlier, nodes: null }))
  assert.ok(!overtakes({ ...later, nodes: ['n2'] }, earlier))
  assert.ok(!overtakes({ ...later, filename: 'b' }, earlier))
  assert.ok(!overtakes({ ...later, kind: 'like' }, earlier))
})

test('gallery: the bytes that were seen are gone only if no node has them, and none of their holders is silent', () => {
  const seen = [{ node: 'n1', etag: 'old' }]
  const now = (etag: string, silent: string[] = []) =>
    pictureOf('a', { nodes: ['n2'], etag }, silent)
  const all = [null, now('new'), now('new', ['n3']), now('new', ['n1']), now('old')]
  assert.deepEqual(
    all.map((each) => areGone(seen, each)),
    [true, true, true, false, false],
  )
  assert.ok(!areGone([], null))
})
