import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'
import { needsLinux } from '../../test/support/needs.ts'
import { asAdvice, linesOf } from './advice.ts'

test('operator advice: printed commands are chained, so that a pasted block stops at its first failure', {
  skip: needsLinux,
}, () => {
  const block = linesOf(asAdvice(['echo first', 'false', 'echo third']))
  const input = block.map((line) => line.replace('$ ', '')).join('\n')
  assert.equal(spawnSync('sh', { input, encoding: 'utf8' }).stdout, 'first\n')
})

test('operator advice: an alternative fix is printed under its own "Or, …" heading, after the recommended commands', () => {
  const alternative = { when: 'To begin anew', next: asAdvice(['start']) }
  assert.deepEqual(linesOf(asAdvice(['restore', 'start']), [alternative]), [
    '    $ restore && start',
    '    Or, to begin anew:',
    '      $ start',
  ])
})

test('operator advice: a line with a placeholder says what to put there', () => {
  assert.deepEqual(linesOf(asAdvice(['restore < FILE', 'start'])), [
    '    Replace FILE with the name of your backup.',
    '    $ restore < FILE && start',
  ])
})
