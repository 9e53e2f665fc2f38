import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'

const skip = !/^2[04]\./.test(process.versions.node) && 'this version of Node gets no flags'

/** Whether V8 has other flags after this code. `calls(count, ms)` makes RPCs, one in so many milliseconds. */
function setsFlags(code: string): boolean {
  const program = `
    const { cachedDataVersionTag: hashOfFlags } = await import('node:v8')
    const { compileEarlyOnceBusy, countRpc } = await import('${new URL('./compile-early.js', import.meta.url)}')
    let now = 0
    performance.now = () => now
    const calls = (count, ms) => {
      for (let call = 0; call < count; call++, now += ms) countRpc()
    }
    const before = hashOfFlags()
    ${code}
    console.log(hashOfFlags() !== before)`
  const words = ['--input-type=module', '--eval', program]
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' })
  assert.equal(stderr, '', 'V8 writes a line about each flag that it does not know')
  return JSON.parse(stdout)
}

test('a node sets its V8 JIT tuning flags after 100 RPCs in quick succession, and not before', {
  skip,
}, () => {
  assert.equal(setsFlags('compileEarlyOnceBusy(); calls(99, 10)'), false)
  assert.equal(setsFlags('compileEarlyOnceBusy(); calls(100, 10)'), true)
})

test('a node turns on earlier JIT compilation only once it is busy: a burst of RPCs triggers it, but a day of heartbeats does not', {
  skip,
}, () => {
  const idle = 'compileEarlyOnceBusy(); calls(4 * 86_400, 250)'
  assert.equal(setsFlags(idle), false)
  assert.equal(setsFlags(`${idle}; calls(200, 10)`), true)
})

test('a process that has not opted in to JIT tuning sets no V8 flags, however many RPCs it handles', {
  skip,
}, () => {
  assert.equal(setsFlags('calls(1000, 1)'), false)
})
