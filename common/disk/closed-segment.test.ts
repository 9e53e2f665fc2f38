import assert from 'node:assert/strict'
import { closeSync, openSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { needsShell } from '../../test/support/needs.ts'
import { OpenSegments } from './open-segments.ts'

test('a deleted segment is not lost if the log closes it while the guard examines it', {
  skip: needsShell,
}, async (context) => {
  const path = join(temporaryFolder('closed-'), '1.log')
  const fd = openSync(path, 'w')
  context.after(() => closeSync(fd))
  rmSync(path)
  const isLostAfter = (meanwhile: (segments: OpenSegments) => void) => {
    const segments = new OpenSegments()
    segments.set(fd, path)
    const examining = segments.isAnyLost()
    meanwhile(segments)
    return examining
  }
  const reuseDescriptor = (segments: OpenSegments) => {
    segments.delete(fd)
    segments.set(fd, join(path, '../2.log'))
  }
  assert.equal(await isLostAfter(() => undefined), true)
  assert.equal(await isLostAfter((segments) => segments.delete(fd)), false)
  assert.equal(await isLostAfter(reuseDescriptor), false)
})
