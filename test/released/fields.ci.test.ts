import { test } from 'node:test'
import { needsShell } from '../support/needs.ts'
import { jsonFields } from './json-fields.ts'
import { assertKept } from './promised.ts'

test('the JSON answers of both clusters have every field that a release had', {
  skip: needsShell,
}, async () => {
  assertKept('fields.txt', await jsonFields())
})
