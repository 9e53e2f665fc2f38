import assert from 'node:assert/strict'
import { test } from 'node:test'
import { otherName } from './other-name.ts'

test('otherName adds a suffix to a filename before its extension, shortening the name to stay within 255 bytes', () => {
  assert.equal(otherName('my.image.jpg', 'ab'), 'my.image-ab.jpg')
  assert.equal(otherName('image', 'ab'), 'image-ab')
  for (const letters of [124, 125]) {
    assert.equal(otherName(`${'é'.repeat(letters)}.jpg`, 'ab'), `${'é'.repeat(124)}-ab.jpg`)
  }
})
