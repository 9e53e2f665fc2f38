import assert from 'node:assert/strict'
import { test } from 'node:test'
import { project } from './project.ts'

test('a forgotten `only` fails its file, and hides no other test', () => {
  const { status, stdout } = project({
    'test.test.js': `test.only('a', () => {}); test('b', () => { throw new Error('not hidden') })`,
    'suite.test.js': `describe.only('suite', () => { test('a', () => {}) })`,
    'option.test.js': `describe('suite', () => { test('a', { only: true }, () => {}) })`,
    'subtest.test.js': `test('a', async (t) => { t.runOnly(true); await t.test('b', () => {}) })`,
  }).run([])
  assert.equal(status, 1)
  assert.match(stdout, /not hidden/)
  assert.doesNotMatch(stdout, /✔/)
})

test('--failed keeps a failure until the failed test has run and passed', () => {
  const { run } = project({
    'a.test.js': `const { SKIP, FAIL } = process.env
      const body = (name) => () => { if (FAIL === name) throw new Error(name) }
      test('a', { skip: 'a namesake that never runs' }, () => {})
      describe('suite', { skip: SKIP === 'suite' }, () => {
        test('a', { skip: SKIP === 'a', todo: SKIP === 'todo' }, body('a'))
      })
      test('b', body('b'))`,
  })
  assert.equal(run([], { FAIL: 'a' }).status, 1)
  assert.equal(run([], { SKIP: 'a' }).status, 0)
  const assertKept = (SKIP: string) => {
    const { status, stderr } = run(['--failed'], { SKIP })
    assert.match(stderr, /still counts as failed.*test-failures\/a.test/, SKIP)
    assert.equal(status, 1)
  }
  for (const skipped of ['a', 'suite', 'todo']) assertKept(skipped)
  assert.equal(run([], { SKIP: 'a', FAIL: 'b' }).status, 1)
  assertKept('a')
  assert.equal(run(['--failed']).status, 0)
  assert.match(run(['--failed']).stdout, /^No failed file/)
})
