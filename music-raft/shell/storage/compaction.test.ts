import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { systemClock } from '../../../common/clock.ts'
import { DiskFull } from '../../../common/disk/storage-errors.ts'
import { createLogger } from '../../../common/process/logger.ts'
import type { SnapshotMetadata } from '../../raft/messages.ts'
import { entry } from '../../raft/test/build.ts'
import { type CompactionPolicy, Compactor, growthFor } from './compaction.ts'

const NEVER = { entries: 1e9, growth: 1, maxLogBytes: 1e9, intervalMs: 1e9 }
const BEGAN = 1_000_000

/** A compactor, and the indexes at which it took snapshots. */
function compactor(rules: Partial<CompactionPolicy>, lastSize = 0) {
  const taken: number[] = []
  let applied = 0
  let logBytes = 0
  let isFull = false
  const configuration = { voters: [], learners: [] }
  const first = { lastIncludedIndex: 0, lastIncludedTerm: 1, configuration, checksum: 0 }
  let current: SnapshotMetadata = { ...first, size: lastSize }
  const compactor = new Compactor({
    policy: { ...NEVER, ...rules },
    core: {
      snapshotPoint: () => ({ lastIncludedIndex: applied, lastIncludedTerm: 1, configuration }),
      get logBytes() {
        return logBytes
      },
    },
    storage: {
      snapshot: {
        get current() {
          return current
        },
      },
      release: async () => undefined,
      takeSnapshot: async (point) => {
        if (isFull) throw new DiskFull('full')
        current = { ...point, size: lastSize, checksum: 0 }
        return current
      },
    },
    machine: { snapshot: () => [] },
    pause: () => undefined,
    log: createLogger({ node: '1', level: 'silent', format: 'json' }).log,
    clock: { ...systemClock, now: () => BEGAN },
    onSnapshot: ({ lastIncludedIndex }) => {
      taken.push(lastIncludedIndex)
      logBytes = 0
    },
    fatal: (error) => {
      throw error
    },
  })
  const apply = async (count: number, after = 0) => {
    for (let i = 0; i < count; i += 1) {
      applied += 1
      const next = entry(1, applied)
      logBytes += next.encoded.length
      compactor.applied([next])
      compactor.maybeSnapshot(BEGAN + after)
      await compactor.stop()
    }
  }
  const fill = (full: boolean) => {
    isFull = full
  }
  return { taken, apply, compactor, fill }
}

test('a snapshot that fails on a full disk is retried with growing backoff', async () => {
  const { taken, apply, fill } = compactor({ entries: 10 })
  fill(true)
  await apply(10)
  await apply(10, 9_000)
  fill(false)
  await apply(1, 9_999)
  assert.deepEqual(taken, [], 'not yet')
  await apply(1, 10_000)
  assert.deepEqual(taken, [22])
})

test('a node takes a new snapshot at once if its current one is damaged, even if it has applied nothing since', async () => {
  const { taken, apply, compactor: own } = compactor({ entries: 10 })
  await apply(10)
  own.maybeSnapshot(BEGAN)
  own.replaceDamaged()
  own.maybeSnapshot(BEGAN)
  await own.stop()
  assert.deepEqual(taken, [10, 10])
})

describe('the log is compacted by entry count, by bytes, or by time', () => {
  test('a snapshot is due every N entries, even if the state does not grow', async () => {
    const { taken, apply } = compactor({ entries: 100 })
    await apply(350)
    assert.deepEqual(taken, [100, 200, 300])
  })

  test('a few bytes of entries do not trigger a snapshot of a large state', async () => {
    const { length } = entry(1, 1).encoded
    const { taken, apply } = compactor({ entries: 10 }, 50 * length)
    await apply(120)
    assert.equal(taken.length, 2, 'when they are as large')
  })

  test('nodes stagger their snapshots of a large state', async () => {
    const { length } = entry(1, 200).encoded
    const points: number[] = []
    for (const id of [1, 2, 3, 4, 5]) {
      const { taken, apply } = compactor({ entries: 10, growth: growthFor(id) }, 100 * length)
      await apply(400)
      assert(
        taken[0] !== undefined && taken[0] >= 200,
        'and by none before the log is twice as large',
      )
      points.push(taken[0])
    }
    points.sort((a, b) => a - b)
    const apart = points.slice(1).map((point, at) => point - (points[at] ?? 0))
    assert(Math.min(...apart) >= 20, `snapshots at ${points}`)
  })

  test('a snapshot is due when the log reaches half of its size limit, however large the state is', async () => {
    const { length } = entry(1, 10).encoded
    const { taken, apply } = compactor({ maxLogBytes: 20 * length, entries: 1 }, 1e9)
    await apply(35)
    assert.equal(taken.length, 3)
  })

  test('the log size that triggers a snapshot can be configured to grow with the state, so that a large state is snapshotted less often', async () => {
    const { length } = entry(1, 200).encoded
    const policy = { maxLogBytes: 20 * length, growsWithState: true, growth: 2 }
    const { taken, apply } = compactor(policy, 400 * length)
    await apply(209)
    assert.deepEqual(taken, [])
    await apply(100)
    assert.equal(taken.length, 1)
  })

  test('a timer triggers a snapshot after few writes, but never without writes', async () => {
    const { taken, apply, compactor: quiet } = compactor({ intervalMs: 60_000 })
    await apply(1)
    assert.deepEqual(taken, [], 'not yet')
    await apply(1, 60_000)
    assert.deepEqual(taken, [2])
    quiet.maybeSnapshot(BEGAN + 600_000)
    await quiet.stop()
    assert.deepEqual(taken, [2])
  })
})
