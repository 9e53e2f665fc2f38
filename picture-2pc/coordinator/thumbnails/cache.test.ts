import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CodedError } from '../../../common/errors.ts'
import { ENTRY_BYTES, ThumbnailCache } from './cache.ts'

test('the least recently used thumbnail is evicted when the cache is full', () => {
  const cache = new ThumbnailCache(3 * (100 + ENTRY_BYTES), 10)
  for (const hash of ['a', 'b', 'b', 'c']) cache.set(hash, new Uint8Array(100), 0)
  cache.get('a', 0)
  cache.set('d', new Uint8Array(100), 0)
  const kept = ['a', 'b', 'c', 'd'].filter((hash) => cache.get(hash, 1e9) !== undefined)
  assert.deepEqual(kept, ['a', 'c', 'd'])
})

test('thumbnails: a failure to make a thumbnail is cached for a limited time, and counts towards the cache’s size limit', () => {
  const cache = new ThumbnailCache(ENTRY_BYTES, 10)
  const failure = new CodedError('NO_THUMBNAIL')
  for (const hash of ['a', 'b']) cache.set(hash, failure, 0)
  const found = [cache.get('a', 0), cache.get('b', 9), cache.get('b', 10)]
  assert.deepEqual(found, [undefined, failure, undefined])
})
