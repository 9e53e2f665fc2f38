import assert from 'node:assert/strict'
import { test } from 'node:test'
import { status } from '@grpc/grpc-js'
import { CodedError, catalogue, type ErrorCode, isErrorCode, messageOf } from './errors.ts'

const rows = Object.entries(catalogue) as [ErrorCode, (typeof catalogue)[ErrorCode]][]

test('every error code has a gRPC error status, an HTTP error status and a message', () => {
  for (const [code, { grpc, http, message: say }] of rows) {
    assert.match(code, /^[A-Z][A-Z_]+$/)
    assert.notEqual(grpc, status.OK, code)
    assert.ok(http >= 400 && http <= 599, code)
    assert.match(say, /^[A-Z]/, code)
  }
})

test('client errors map to HTTP 4xx, and server errors to 5xx', () => {
  const ours: readonly number[] = [status.INTERNAL, status.UNAVAILABLE, status.DATA_LOSS]
  for (const [code, { grpc, http }] of rows) {
    if (ours.includes(grpc)) assert.ok(http >= 500, code)
    if (grpc === status.INVALID_ARGUMENT) assert.ok(http < 500, code)
  }
})

test('the error messages for no uploaded file, an empty filename and a file not found keep their exact legacy wording', () => {
  assert.equal(catalogue.NO_FILE.message, 'No file provided')
  assert.equal(catalogue.EMPTY_FILENAME.message, 'Empty filename')
  assert.equal(catalogue.FILE_NOT_FOUND.message, 'File not found')
})

test('a CodedError carries its code, its gRPC and HTTP statuses, and a detail', () => {
  const error = new CodedError('PICTURE_TOO_LARGE', 'at most 5 bytes')
  assert.deepEqual(
    [error.code, error.grpcStatus, error.httpStatus],
    [...['PICTURE_TOO_LARGE', status.RESOURCE_EXHAUSTED, 413]],
  )
  assert.equal(error.message, `${catalogue.PICTURE_TOO_LARGE.message} (at most 5 bytes)`)
  assert.equal(messageOf(error), error.message)
  assert.equal(messageOf('text'), 'text')
})

test('isErrorCode accepts only defined error codes, not other strings or inherited property names such as toString', () => {
  assert.equal(isErrorCode('NO_FILE'), true)
  for (const other of ['', 'NO', 'toString', '__proto__', 'constructor']) {
    assert.equal(isErrorCode(other), false, other)
  }
})
