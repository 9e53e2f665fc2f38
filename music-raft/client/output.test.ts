import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { test } from 'node:test'
import { needsLinux, needsShell } from '../../test/support/needs.ts'

/** A program that prints lines with `writerTo`, and says on standard error how it ended. */
const PROGRAM = `
const { writerTo } = await import(${JSON.stringify(join(import.meta.dirname, 'output.js'))})
let gone = 0
const print = writerTo(process.stdout, () => { gone += 1 })
try {
  for (let line = 1; line <= 50_000; line += 1) await print('line ' + line + '\\n')
  console.error('all printed, reader gone: ' + gone)
} catch (error) {
  console.error(error.message + ' · ' + error.text)
  process.exitCode = 1
}`

function shell(line: string): Promise<{ code: unknown; stdout: string; stderr: string }> {
  return new Promise((resolve) => {
    const env = { PATH: process.env['PATH'], NODE: process.execPath, PROGRAM }
    execFile('bash', ['--norc', '-o', 'pipefail', '-c', line], { env }, (error, stdout, stderr) => {
      resolve({ code: error?.code ?? 0, stdout, stderr })
    })
  })
}

const RUN = '"$NODE" --input-type=module -e "$PROGRAM"'

test('music-queue: a closed output pipe is not a failure', { skip: needsShell }, async () => {
  const { code, stdout, stderr } = await shell(`${RUN} | head -2`)
  assert.deepEqual([code, stdout], [0, 'line 1\nline 2\n'])
  assert.equal(stderr, 'all printed, reader gone: 1\n')
})

test('music-queue: if standard output is on a full device, the command exits with 1 and prints the unwritten text on standard error', {
  skip: needsLinux,
}, async () => {
  const { code, stderr } = await shell(`${RUN} >/dev/full`)
  assert.equal(code, 1)
  assert.match(stderr, /^standard output cannot be written: ENOSPC.* · line 1\n/)
})
