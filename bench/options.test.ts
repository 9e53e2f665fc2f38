import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { removeFolder, temporaryFolder } from '../test/leftovers.ts'
import { buildsOptions, photosOptions, raftOptions, twoPhaseCommitOptions } from './options.ts'

const raft = (line: string) => raftOptions(line.split(' '))

test('the bench measures failovers by default, and with --quick only on request', () => {
  const lines = [
    '--rounds 1',
    '--only reads',
    '--quick',
    '--quick --only failover',
    '--quick --failovers 3',
  ]
  assert.deepEqual(
    lines.map((line) => raft(line).effort.failovers),
    [21, 0, 0, 2, 3],
  )
})

test('bench: bulk loads run by default, and with --quick only on request', () => {
  const lines = ['--rounds 1', '--only reads', '--quick', '--quick --only bulk', '--bulk-loads 3']
  assert.deepEqual(
    lines.map((line) => raft(line).bulkLoads),
    [5, 0, 0, 1, 3],
  )
})

test('bench: options for parts and counts are parsed, and an invalid one is named in the error', () => {
  const { parts, writes, loadProcesses } = raft('--only reads,memory --writes 7 --load-processes 2')
  assert.deepEqual([parts, writes, loadProcesses], [['reads', 'memory'], 7, 2])
  assert.deepEqual(twoPhaseCommitOptions(['--concurrency', '2,64']).concurrencies, [2, 64])
  assert.throws(() => raft('--only reads,all'), /--only takes .*, not all/)
  assert.throws(() => twoPhaseCommitOptions(['--concurrency', '1,0']), /--concurrency takes/)
})

test('bench: --runs lifts the time limit, so that every run completes all its rounds', () => {
  const { runs, effort } = raft('--quick --runs 6')
  assert.deepEqual([runs, effort.until, raft('--quick').runs], [6, Number.POSITIVE_INFINITY, 1])
  assert.throws(() => raft('--runs 0'), /--runs takes/)
})

test('bench: --cold leaves out the failover and the bulk load, and is refused where no first calls are measured', () => {
  const { onlyCold, effort, bulkLoads } = raft('--cold')
  assert.deepEqual([onlyCold, effort.failovers, bulkLoads], [true, 0, 0])
  assert.throws(() => raft('--cold --only reads'), /either --cold or --only/)
  assert.throws(() => photosOptions(['--cold']), /--cold is for/)
})

test('bench: --idle lifts the time limit, so that the photo benchmark completes all its rounds', () => {
  const { idle, effort } = photosOptions(['--idle', '300'])
  assert.deepEqual([idle, effort.until], [300, Number.POSITIVE_INFINITY])
  assert.equal(photosOptions([]).idle, 0)
  assert.throws(() => photosOptions(['--idle', 'long']), /--idle takes/)
})

test('bench: the builds command rejects a checkout that has not been built', (t) => {
  const checkout = temporaryFolder('checkout-')
  t.after(() => removeFolder(checkout))
  assert.throws(() => buildsOptions([]), /--before is missing/)
  assert.throws(() => buildsOptions(['--before', checkout]), /with a build/)
  mkdirSync(join(checkout, 'dist'))
  const { before, parts, effort } = buildsOptions(['--before', checkout, '--rounds', '3'])
  assert.deepEqual([before, parts, effort.rounds], [checkout, ['writes', 'reads'], 3])
})
