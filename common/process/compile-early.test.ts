import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'

const skip = !/^2[04]\./.test(process.versions.node) && 'this version of Node gets no flags'

test('an idle process gets no flags, a busy one does, and V8 knows them', { skip }, () => {
  const program = `
    const { mock } = await import('node:test')
    const { compileEarlyOnceBusy } = await import('${new URL('./compile-early.js', import.meta.url)}')
    let used = 0
    let now = 0
    mock.method(process, 'cpuUsage', () => ({ user: used, system: 0 }))
    mock.method(performance, 'now', () => now)
    compileEarlyOnceBusy().then(() => console.log('set'))
    for (used of [200_000, 150_000, 20_000, 60_000, 60_000, 60_000]) {
      console.log(used / 1000)
      now += 2000
      gc()
      for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate)
    }`
  const words = ['--expose-gc', '--input-type=module', '--eval', program]
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' })
  // V8 writes a line about each flag that it does not know.
  assert.deepEqual([stdout, stderr], ['200\n150\n20\n60\n60\n60\nset\n', ''])
})
