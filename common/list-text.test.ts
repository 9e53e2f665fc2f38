import assert from 'node:assert/strict'
import { test } from 'node:test'
import { listText, nodeListText } from './list-text.ts'

test('a list of names has its conjunction only before the last name', () => {
  const lists = ['', 'a', 'ab', 'abc', 'abcd'].map((names) => listText([...names]))
  assert.deepEqual(lists, ['', 'a', 'a and b', 'a, b and c', 'a, b, c and d'])
  assert.equal(listText([...'abc'], 'or'), 'a, b or c')
})

test('a list of nodes is in the order of their numbers', () => {
  assert.equal(nodeListText(['node10', 'node1', 'node2']), 'node1, node2 and node10')
})
