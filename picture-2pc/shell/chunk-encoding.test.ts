import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { test } from 'node:test'
import { joinChunk, transferService } from './chunk-encoding.ts'
import { pictureService } from './wire.ts'

const fast = transferService.definition
const usual = pictureService.definition

test('the custom encoder of picture chunks gives the same bytes as the protobuf library', () => {
  for (const size of [262_144, 1, 127, 128, 16_383, 16_384]) {
    const bytes = randomBytes(size)
    const joined = joinChunk([bytes.subarray(0, 100), bytes.subarray(100)])
    assert.deepEqual(joined, bytes)
    for (const chunk of [{ data: joined }, { data: bytes }, { complete: true }]) {
      for (const method of ['Stage', 'UploadStream'] as const) {
        assert.deepEqual(
          fast[method].requestSerialize(chunk),
          usual[method].requestSerialize(chunk),
        )
      }
    }
    for (const chunk of [{ data: bytes }, { data: bytes, size }]) {
      assert.deepEqual(
        fast.DownloadStream.responseSerialize(chunk),
        usual.DownloadStream.responseSerialize(chunk),
      )
    }
  }
})

test('a picture chunk that is sent to several participants is serialized only once', () => {
  const data = joinChunk([randomBytes(100_000)])
  assert.equal(fast.Stage.requestSerialize({ data }), fast.Stage.requestSerialize({ data }))
})
