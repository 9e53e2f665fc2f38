import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HOME, hashOf, routeOf } from './route.ts'

test('every picture name round-trips through its link', () => {
  for (const picture of [null, 'a.jpg', '100% #1 ?.png', '%2F', 'صورة 😀']) {
    const route = { view: 'gallery', picture } as const
    assert.deepEqual(routeOf(new URL(`http://host/${hashOf(route)}`).hash), route)
  }
})

test('URL routing: no #fragment opens the home view, an unknown fragment opens no view, and #gallery/5% opens the picture "5%"', () => {
  assert.deepEqual(
    ['', '#main', '#gallery/5%'].map((hash) => routeOf(hash)),
    [HOME, null, { view: 'gallery', picture: '5%' }],
  )
})
