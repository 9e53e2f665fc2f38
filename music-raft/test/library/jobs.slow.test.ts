import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { test } from 'node:test'
import { eventually } from '../../../test/support/child.ts'
import { watchProcess } from '../../../test/support/leftovers.ts'
import { freePorts } from '../../../test/support/ports.ts'
import { exampleProject } from '../../library/test/example.ts'

test('examples/jobs finishes each job once, although its workers are paused and killed', {
  skip: process.platform === 'win32',
  timeout: 240_000,
}, async (context) => {
  const folder = exampleProject('jobs')
  const ports = await freePorts(3)
  const events: { worker: number; what: string; job: number; fence: number }[] = []
  const start = (worker: number) => {
    const words = ['worker.mjs', worker, ...ports].map(String)
    const child = watchProcess(spawn(process.execPath, words, { cwd: folder }))
    context.after(() => child.kill('SIGKILL'))
    createInterface(child.stdout).on('line', (line) => {
      const [, what = '', job, fence] = /^(\D+) (\d+) ?(\d*)/.exec(line) ?? []
      events.push({ worker, what, job: Number(job), fence: Number(fence) })
    })
    return child
  }
  const workers = [1, 2, 3].map(start)
  const child = (worker: number) => workers[worker - 1] ?? assert.fail()
  const all = (what: string) => events.filter((event) => event.what === what)
  const nth = async (what: string, count: number) => {
    await eventually(`${what} ${count} times`, (see) => see(all(what)).length >= count, 60_000)
    return all(what)[count - 1] ?? assert.fail()
  }

  child(1).stdin.write('outlives a pause\n')
  const paused = await nth('claimed', 1)
  child(paused.worker).kill('SIGSTOP')
  const second = await nth('finished', 1)
  assert(second.job === paused.job && second.fence > paused.fence)
  child(paused.worker).kill('SIGCONT')
  assert.deepEqual(await nth('too late', 1), { ...paused, what: 'too late' })

  const claims = all('claimed').length
  child(2).stdin.write('outlives a kill\n')
  const killed = await nth('claimed', claims + 1)
  child(killed.worker).kill('SIGKILL')
  const next = await nth('finished', 2)
  assert(next.job === killed.job && next.fence > killed.fence)

  workers[killed.worker - 1] = start(killed.worker)
  child(killed.worker).stdin.write('a\nb\nc\nd\ne\nf\n')
  await nth('finished', 8)
  assert.equal(new Set(all('finished').map(({ job }) => job)).size, 8)
  assert.equal(new Set(all('claimed').map(({ fence }) => fence)).size, all('claimed').length)
  for (const worker of workers) {
    worker.kill('SIGTERM')
    assert.deepEqual(await once(worker, 'exit'), [0, null])
  }
})
