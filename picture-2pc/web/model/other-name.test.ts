import assert from 'node:assert/strict'
import { test } from 'node:test'
import { otherName } from './other-name.ts'

test('otherName suggests a picture name with the same extension and at most 255 bytes', () => {
  assert.equal(otherName('my.image.jpg', 'ab'), 'my.image-ab.jpg')
  assert.equal(otherName('image', 'ab'), 'image-ab')
  for (const letters of [124, 125]) {
    assert.equal(otherName(`${'é'.repeat(letters)}.jpg`, 'ab'), `${'é'.repeat(124)}-ab.jpg`)
  }
})
