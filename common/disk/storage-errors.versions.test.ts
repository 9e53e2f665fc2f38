import assert from 'node:assert/strict'
import { constants } from 'node:os'
import { test } from 'node:test'
import { getSystemErrorName } from 'node:util'
import { DiskFull, errnoOf, toStorageError } from './storage-errors.ts'

const skip = process.platform === 'win32' && 'libuv has error numbers of its own on Windows'
const numbers = new Map(Object.entries(constants.errno))

/** As an asynchronous call, a synchronous one and a native addon report this number. */
function errorsOf(number: number): readonly Error[] {
  const code = getSystemErrorName(-number)
  const forms = [
    { code, errno: -number },
    { code: numbers.has(code) ? code : 'UNKNOWN', errno: -number },
    { code },
  ]
  return forms.map((form) => Object.assign(new Error(`${form.code}: text, write`), form))
}

test('every error number of the system gets its name, also if Node.js has none for it', {
  skip,
}, () => {
  for (const [name, number] of numbers) {
    for (const error of errorsOf(number)) assert.equal(numbers.get(errnoOf(error)), number, name)
  }
})

test('a used-up quota is a full disk, and its message says so', { skip }, () => {
  for (const error of errorsOf(constants.errno.EDQUOT)) {
    const found = toStorageError(error, 'writing')
    assert.ok(found instanceof DiskFull)
    assert.match(found.message, /^writing failed: EDQUOT: .*, write$/)
  }
})
