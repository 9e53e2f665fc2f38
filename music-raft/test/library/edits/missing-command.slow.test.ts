// Each test follows the steps of a message to the end. An unchanged command gets writes until a step says to stop them.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { describe, type TestContext, test } from 'node:test'
import { concurrency } from '../../../../test/runner/budget.ts'
import { restoreBackup } from '../../../library/index.ts'
import { Cluster } from '../cluster.ts'
import { Service } from './service.ts'
import { type Edit, tasksOf } from './tasks.ts'

const REMOVED: Edit = { assign: 'is removed' }
const MISSING_STEPS =
  /\nIf you have gone back to older code:\n {2}1\. .*\nIf you have removed or renamed the command on purpose:\n {2}1\. .*only throw.*rule 2/s

/** The three messages about a missing command, each with the code that causes it. */
const MISSING = [
  { cause: /The log holds the command "assign"/, isInLog: true, drops: 0 },
  { cause: /would keep only 7 of the 8 rows/, isInLog: false, drops: 8 },
  { cause: /the next snapshot loses those fields/, isInLog: false, drops: 0 },
] as const

/** Restarts node 1 without the used command `assign`, under writes. */
async function withoutCommand(
  context: TestContext,
  size: number,
  { cause, isInLog, drops }: (typeof MISSING)[number],
): Promise<Service> {
  const service = await Service.start(context, size, 'short')
  const { cluster } = service
  await cluster.node(1).write('assign', 1)
  if (!isInLog) await service.deployByRule2({}, {})
  await service.startWrites()
  await cluster.node(1).close()
  const failure = await service
    .open(1, { ...REMOVED, drops })
    .then((node) => node.ready())
    .then(() => null, String)
  assert.equal(failure !== null, isInLog || drops > 0)
  const message = failure ?? cluster.linesWith(/^1 error /).join()
  assert.match(message, cause)
  assert.match(message, MISSING_STEPS)
  return service
}

describe('the steps for a missing command', { concurrency }, () => {
  for (const size of [1, 3]) {
    for (const missing of MISSING) {
      test(`library: after a rollback, the newer code starts again (${size}, ${missing.cause.source})`, async (context) => {
        const service = await withoutCommand(context, size, missing)
        await service.cluster.node(1).close()
        await (await service.open(1)).ready()
        await service.stopWrites()
        await service.checkHealed()
      })

      test(`library: a removed command comes back as one that only throws (${size}, ${missing.cause.source})`, async (context) => {
        const service = await withoutCommand(context, size, missing)
        const { drops, isInLog } = missing
        const hasRun = !isInLog && drops === 0
        await service.stopAll()
        await Promise.all(
          service.cluster.ids.map((id) =>
            service.takeSnapshots(hasRun && id === 1 ? REMOVED : {}, [id]),
          ),
        )
        service.cluster.lines.length = 0
        await service.openAll({ assign: 'only throws', drops })
        assert.deepEqual(service.cluster.linesWith(/^\d error/), [])
        if (drops > 0) service.added.pop() // this code drops the last row on purpose
        await assert.rejects(service.cluster.node(1).write('assign', 1), { code: 'COMMAND_THREW' })
        await service.checkHealed()
      })
    }
  }

  test('library: a backup is restored with a command that only throws', async (context) => {
    const { cluster } = await Service.start(context, 1, 'short')
    const file = join(cluster.folder, 'backup')
    await cluster.node(1).write('assign', 1)
    await cluster.node(1).backup(file)
    const next = await Cluster.plan(context, tasksOf({ assign: 'only throws', drops: 8 }), 1)
    const machine = tasksOf({ ...REMOVED, drops: 8 })
    await assert.rejects(restoreBackup(file, { ...next.options(1), machine }), MISSING_STEPS)
    await restoreBackup(file, next.options(1))
    assert.equal(await (await next.open(1)).read((tasks) => tasks.size), 7)
  })

  test('library: without log, the warning of the process has all steps', async (context) => {
    const service = await Service.start(context, 1, 'short')
    await service.cluster.node(1).write('assign', 1)
    await service.cluster.node(1).close({ snapshot: true })
    const { mock } = context.mock.method(process, 'emitWarning', () => undefined)
    await service.cluster.open(1, { machine: tasksOf(REMOVED), log: undefined })
    assert.match(mock.calls.map((call) => call.arguments[0]).join(), MISSING_STEPS)
  })
})
