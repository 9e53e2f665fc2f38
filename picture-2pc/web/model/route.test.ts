import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HOME, hashOf, routeOf } from './route.ts'

test('every name survives its link', () => {
  for (const picture of [null, 'a.jpg', '100% #1 ?.png', '%2F', 'صورة 😀']) {
    const route = { view: 'gallery', picture } as const
    assert.deepEqual(routeOf(new URL(`http://host/${hashOf(route)}`).hash), route)
  }
})

test('no fragment is the protocol, an unknown one is no route, and a bare % is part of the name', () => {
  assert.deepEqual(
    ['', '#main', '#gallery/5%'].map((hash) => routeOf(hash)),
    [HOME, null, { view: 'gallery', picture: '5%' }],
  )
})
