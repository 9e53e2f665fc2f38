import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { nodeFileSystem } from '../../common/disk/file-system.ts'
import { ManualClock } from '../../common/event-stream/test/world.ts'
import { removeFolder, temporaryFolder } from '../../test/support/leftovers.ts'
import type { Entry } from '../raft/messages.ts'
import { AppliedTimes } from './applied-times.ts'
import { keepInFile, type Moment } from './applied-times-file.ts'

const folder = temporaryFolder('applied-times-')
after(() => removeFolder(folder))
const STOPPED = { wallMs: 1_000_000, uptimeMs: 500_000 }

async function start(clusterId: string, moment: Moment, directory = folder) {
  const times = new AppliedTimes(new ManualClock())
  const file = await keepInFile(
    times,
    { path: directory, fileSystem: nodeFileSystem },
    () => clusterId,
    () => moment,
  )
  return { times, file }
}

async function applyAndStop(directory = folder): Promise<void> {
  const { times, file } = await start('a', STOPPED, directory)
  times.applied({ index: 7 })
  file.applied?.({ index: 7 } as Entry)
  await file.close()
}

test('a restarted node does not overestimate how long it was down, even after a clock jump or a reboot', async () => {
  await applyAndStop()
  for (const [wallMs, uptimeMs, elapsedMs] of [
    [1_060_000, 560_000, 59_000],
    [9_000_000, 560_000, 59_000], // the wall clock was set forward
    [1_060_000, 9_000_000, 60_000], // another machine
    [1_060_000, 20_000, 0], // a reboot
    [5, 560_000, 0], // the wall clock was set back
  ] as const) {
    const { times } = await start('a', { wallMs, uptimeMs })
    assert.deepEqual([times.before(elapsedMs), times.before(elapsedMs + 1)], [7, 0])
  }
})

test('a node ignores its file of log entry apply times if that is corrupt or from another cluster, and tolerates failing to write it', async () => {
  await applyAndStop()
  assert.equal((await start('b', STOPPED)).times.before(0), 0)
  for (const text of ['', '{"clusterId":"a"', '{"clusterId":"a","samples":7}']) {
    await writeFile(join(folder, 'applied-times.json'), text)
    assert.equal((await start('a', STOPPED)).times.before(0), 0)
  }
  await applyAndStop(join(folder, 'missing'))
})
