import assert from 'node:assert/strict'
import { test } from 'node:test'
import { getHeapSpaceStatistics } from 'node:v8'
import { eventually } from '../test/child.ts'
import { optimizeOnceBusy } from './optimize-early.ts'

const skip = !/^2[04]\./.test(process.versions.node) && 'this version of Node gets no flags'
const room = () =>
  getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')?.space_size ?? 0
const work = () => Array.from({ length: 1_000_000 }, (_, at) => ({ at }))
const SMALL = 8 * 2 ** 20

test('the heap stays small during the start, and grows when the process is busy', {
  skip,
}, async () => {
  work()
  assert(room() <= SMALL, `${room()} bytes for new objects`)
  optimizeOnceBusy()
  await eventually('V8 has more room', () => {
    work()
    return room() > SMALL
  })
})
