import assert from 'node:assert/strict'
import { rename } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { systemClock } from '../../common/clock.ts'
import { openDataDirectory } from '../../common/disk/data-directory.ts'
import { eventually } from '../../test/support/child.ts'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { needsShell } from '../../test/support/needs.ts'
import { EffectLoop, type Effects } from './effect-loop.ts'
import { readWal, WriteAheadLog } from './storage/write-ahead-log.ts'

type Output =
  | { force: string }
  | { write: string }
  | { say: string }
  | { submit: readonly Output[] }

/** A loop with a core that returns its input, and a log that writes when the test lets it. */
function looped({
  checkpointDue = false,
  ...more
}: { checkpointDue?: boolean } & Partial<
  Pick<Effects<readonly Output[], Output, string, string>, 'clock' | 'ticks' | 'wal'>
> = {}) {
  const events: string[] = []
  const saves: (() => void)[] = []
  let failure: Error | null = null
  const wal = {
    checkpointDue,
    append: (records: readonly string[]) =>
      new Promise<void>((resolve, reject) => {
        saves.push(() => {
          if (failure !== null) return reject(failure)
          events.push(`saved ${records.join(' ')}`)
          resolve()
        })
      }),
    checkpoint: (state: string) => {
      events.push(`checkpoint ${state}`)
      wal.checkpointDue = false
      return Promise.resolve()
    },
    close: () => {
      events.push('closed')
      return Promise.resolve()
    },
  }
  const loop = new EffectLoop<readonly Output[], Output, string, string>({
    core: { step: (input) => input },
    wal,
    clock: systemClock,
    recordOf: (output) => {
      if ('force' in output) return { record: output.force, forced: true }
      return 'write' in output ? { record: output.write, forced: false } : null
    },
    execute: (output) => {
      if ('say' in output) events.push(output.say)
      if ('submit' in output) loop.submit(output.submit)
    },
    snapshot: () => 'state',
    fatal: (error) => events.push(`fatal ${(error as Error).message}`),
    ...more,
  })
  const settle = async () => {
    for (let turn = 0; turn < 5; turn++) await new Promise((resolve) => setImmediate(resolve))
  }
  const save = async () => {
    await settle()
    for (const go of saves.splice(0)) go()
    await settle()
  }
  return { loop, events, save, settle, fail: (error: Error) => (failure = error) }
}

test('EffectLoop: a message queued after a forced log record is not sent until the record is on disk', async () => {
  const { loop, events, save, settle } = looped()
  loop.submit([{ force: 'a' }, { say: 'voted' }])
  await settle()
  assert.deepEqual(events, [])
  await save()
  assert.deepEqual(events, ['saved a', 'voted'])
})

test('EffectLoop: no response is sent before an earlier forced log write is on disk, even a write requested while handling another input', async () => {
  const { loop, events, save, settle } = looped()
  loop.submit([{ submit: [{ force: 'a' }, { say: 'voted' }] }])
  await settle()
  loop.submit([{ say: 'voted again' }])
  await settle()
  assert.deepEqual(events, [])
  await save()
  assert.deepEqual(events, ['saved a', 'voted', 'voted again'])
})

test('EffectLoop: a checkpoint waits for earlier log records to reach the disk, even if handling one input triggers another', async () => {
  const { loop, events, save } = looped({ checkpointDue: true })
  loop.submit([{ write: 'a' }, { submit: [] }])
  await save()
  assert.deepEqual(events, ['saved a', 'checkpoint state'])
})

test('EffectLoop: inputs that arrive at the same time, or during a write, share one forced write', async () => {
  const { loop, events, save } = looped()
  loop.submit([{ force: 'a' }, { say: '1' }])
  loop.submit([{ force: 'b' }, { say: '2' }])
  await save()
  loop.submit([{ force: 'c' }])
  await new Promise((resolve) => setImmediate(resolve))
  loop.submit([{ force: 'd' }])
  loop.submit([{ force: 'e' }, { say: '3' }])
  await save()
  await save()
  assert.deepEqual(events, ['saved a b', '1', '2', 'saved c', 'saved d e', '3'])
})

test('EffectLoop: an unforced log record delays no message, and reaches the disk together with the next forced record', async () => {
  const { loop, events, save, settle } = looped()
  loop.submit([{ write: 'a' }, { say: '1' }])
  await settle()
  assert.deepEqual(events, ['1'])
  loop.submit([{ force: 'b' }, { say: '2' }])
  await save()
  assert.deepEqual(events, ['1', 'saved a b', '2'])
})

test('a read of a 2PC node’s state waits until pending forced log writes are on disk', async () => {
  const { loop, events, save, settle } = looped()
  loop.submit([{ force: 'a' }])
  void loop.read(() => 'seen').then((value) => events.push(value))
  await settle()
  assert.deepEqual(events, [])
  await save()
  assert.deepEqual(events, ['saved a', 'seen'])
})

test('EffectLoop: a failed log write stops the loop, and no later effect runs', async () => {
  const { loop, events, save, settle, fail } = looped()
  fail(new Error('EIO'))
  loop.submit([{ force: 'a' }, { say: 'never' }])
  await settle()
  loop.submit([{ say: 'never' }])
  await save()
  loop.submit([{ say: 'never' }])
  await settle()
  assert.deepEqual(events, ['fatal EIO'])
  assert(loop.idle)
  await loop.stop()
  await assert.rejects(
    loop.read(() => 1),
    /stopped/,
  )
})

test('EffectLoop: unforced log records are flushed to disk before a checkpoint is taken', async () => {
  const { loop, events, save } = looped({ checkpointDue: true })
  loop.submit([{ write: 'a' }, { say: '1' }])
  await save()
  assert.deepEqual(events, ['1', 'saved a', 'checkpoint state'])
})

test('a stopping 2PC node finishes its queued work and log writes, and accepts no new work', async () => {
  const { loop, events, save } = looped()
  loop.submit([{ write: 'a' }, { say: '1' }])
  const stopped = loop.stop()
  await save()
  await save()
  await stopped
  loop.submit([{ say: 'never' }])
  assert.deepEqual(events, ['1', 'saved a', 'closed'])
})

test('EffectLoop: clock ticks are scheduled only while the protocol state machine has a timer pending', async () => {
  const timers: (() => void)[] = []
  let needsTicks = false
  const { loop, events, settle } = looped({
    clock: {
      ...systemClock,
      after: (_ms, run) => {
        timers.push(run)
        return () => undefined
      },
    },
    ticks: { input: [{ say: 'tick' }], everyMs: 50, needed: () => needsTicks },
  })
  const pass = async () => {
    for (const run of timers.splice(0)) run()
    await settle()
  }
  loop.submit([{ say: 'a' }])
  await settle()
  assert.equal(timers.length, 0)
  needsTicks = true
  loop.submit([{ say: 'b' }])
  loop.submit([{ say: 'c' }])
  await settle()
  await pass()
  assert.equal(timers.length, 1)
  needsTicks = false
  await pass()
  assert.equal(timers.length, 0)
  assert.deepEqual(events, ['a', 'b', 'c', 'tick', 'tick'])
})

for (const comesBack of [true, false]) {
  test(`a loop whose log needs a new file while the data directory is away sends nothing, can be read, and ${comesBack ? 'writes each record once when it is back' : 'can be stopped'}`, {
    skip: needsShell,
  }, async () => {
    await using data = await openDataDirectory(join(temporaryFolder('loop-'), 'data'), 'the test')
    const options = { fileSystem: data.fileSystem, segmentBytes: 2048 }
    const { wal } = await WriteAheadLog.open<string, string>(data.path, options)
    await wal.refreshSpace()
    const { loop, events } = looped({ wal })
    await rename(data.path, `${data.path}-away`)
    const records = [...'abcde'].map((letter) => ({ text: letter.repeat(600) }))
    loop.submit([...records.map((force) => ({ force: force as never })), { say: 'yes' }])
    await eventually('the loop is blocked', () => loop.isBlocked)
    assert.equal(await loop.read(() => 'memory'), 'memory')
    if (comesBack) {
      assert.deepEqual(events, [])
      await rename(`${data.path}-away`, data.path)
      await loop.inTurn(() => undefined)
      assert.deepEqual((await readWal(data.path)).records, records)
    }
    await loop.stop()
    assert.deepEqual(events, comesBack ? ['yes'] : [])
    await wal.close()
  })
}
