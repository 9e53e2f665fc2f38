import assert from 'node:assert/strict'
import { test } from 'node:test'
import { listText } from './list-text.ts'

test('a list of names has its conjunction only before the last name', () => {
  const lists = ['', 'a', 'ab', 'abc', 'abcd'].map((names) => listText([...names]))
  assert.deepEqual(lists, ['', 'a', 'a and b', 'a, b and c', 'a, b, c and d'])
  assert.equal(listText([...'abc'], 'or'), 'a, b or c')
})
