import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { removeFolder, temporaryFolder } from '../test/support/leftovers.ts'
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

test('bench: the bulk-import benchmark runs by default, but with --quick only on request', () => {
  const lines = ['--rounds 1', '--only reads', '--quick', '--quick --only bulk', '--bulk-loads 3']
  assert.deepEqual(
    lines.map((line) => raft(line).bulkLoads),
    [5, 0, 0, 1, 3],
  )
})

test('bench: --only and the numeric options are parsed, and the error for an invalid value names its option', () => {
  const { parts, writes, loadProcesses } = raft('--only reads,memory --writes 7 --load-processes 2')
  assert.deepEqual([parts, writes, loadProcesses], [['reads', 'memory'], 7, 2])
  assert.deepEqual(twoPhaseCommitOptions(['--concurrency', '2,64']).concurrencies, [2, 64])
  assert.throws(() => raft('--only reads,all'), /--only takes .*, not all/)
  assert.throws(() => twoPhaseCommitOptions(['--concurrency', '1,0']), /--concurrency takes/)
})

test('bench: repeating the benchmark with --runs disables the time limit, so that no repetition is cut short', () => {
  const { runs, effort } = raft('--quick --runs 6')
  assert.deepEqual([runs, effort.until, raft('--quick').runs], [6, Number.POSITIVE_INFINITY, 1])
  assert.throws(() => raft('--runs 0'), /--runs takes/)
})

test('bench: --cold measures only the first calls after startup, and is rejected for the photo benchmark', () => {
  const { onlyCold, effort, bulkLoads } = raft('--cold')
  assert.deepEqual([onlyCold, effort.failovers, bulkLoads], [true, 0, 0])
  assert.throws(() => raft('--cold --only reads'), /either --cold or --only/)
  assert.throws(() => photosOptions(['--cold']), /--cold is for/)
})

test('bench: the --idle option, which adds a pause between measurements, disables the benchmark’s overall time limit', () => {
  const { idle, effort } = photosOptions(['--idle', '300'])
  assert.deepEqual([idle, effort.until], [300, Number.POSITIVE_INFINITY])
  assert.equal(photosOptions([]).idle, 0)
  assert.throws(() => photosOptions(['--idle', 'long']), /--idle takes/)
})

test('bench: comparing two builds is refused if the baseline checkout (--before) has not been built', (t) => {
  const checkout = temporaryFolder('checkout-')
  t.after(() => removeFolder(checkout))
  assert.throws(() => buildsOptions([]), /--before is missing/)
  assert.throws(() => buildsOptions(['--before', checkout]), /with a build/)
  mkdirSync(join(checkout, 'dist'))
  const { before, parts, effort } = buildsOptions(['--before', checkout, '--rounds', '3'])
  assert.deepEqual([before, parts, effort.rounds], [checkout, ['writes', 'reads'], 3])
})
