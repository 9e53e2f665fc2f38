import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { mutations } from '../../lab/bugs/all.ts'
import { patched } from '../../lab/bugs/mutation.ts'
import { asSeenBySimulation, survival } from './mutations/run-killer.ts'

/** If there are fewer known bugs, a table is missing. */
const MIN = 20
/** The checkers of the simulation. Each of them must find at least one known bug. */
const CHECKERS = 8

const build = join(import.meta.dirname, '../..')
const compiled = (module: string) => join(build, module.replace(/\.ts$/, '.js'))

test('mutation testing: enough mutations are defined, their ids are unique, and each one’s patch applies to the current code', () => {
  assert(mutations.length >= MIN)
  assert.equal(new Set(mutations.map(({ id }) => id)).size, mutations.length)
  for (const { id, story, edits, killer } of mutations) {
    assert.match(id, /^([A-Z]\d+-)+[a-z0-9-]+$/)
    assert(story.length > 0 && !story.includes('\n') && edits.length > 0, id)
    assert(existsSync(compiled(killer.file)), killer.file)
    for (const each of edits) {
      const before = readFileSync(compiled(each.module), 'utf8')
      assert.notEqual(patched(before, each), before, id)
    }
  }
})

test('every mutation listed in FAMOUS-BUGS.md exists, and is listed with the test file that is meant to catch it', () => {
  const page = readFileSync(join(build, '../docs/FAMOUS-BUGS.md'), 'utf8')
  const rows = [...page.matchAll(/\| `([^`]+)` \| `([^`]+)` \|/g)]
  assert(rows.length > 10)
  for (const [, id, file] of rows) {
    assert.equal(mutations.find((mutation) => mutation.id === id)?.killer.file, file, id)
  }
})

test('mutation testing: a patch whose search text is missing from the source, or occurs twice, is an error', () => {
  const edit = { module: 'm.ts', find: 'a  =\n1', replace: 'b' }
  assert.equal(patched('x; a = 1;', edit), 'x; b;')
  assert.throws(() => patched('x', edit), /does not contain/)
  assert.throws(() => patched('a = 1; a = 1', edit), /more than once/)
})

test('mutation testing: an injected bug that no test catches is reported as "survived"', async () => {
  const [any] = mutations
  assert(any !== undefined)
  const { module } = any.edits[0] ?? { module: '' }
  const harmless = { module, find: 'export {', replace: 'export {' }
  const run = { tests: [{ title: 't', passed: true, error: '' }], patched: [module], output: '' }
  const mutation = { ...any, edits: [harmless] }
  assert.match(survival(mutation, { ...run, seconds: 0 }) ?? '', /^survived/)
  assert.match(survival(mutation, { ...run, tests: [], seconds: 0 }) ?? '', /^no test ran/)
  assert.match(survival(mutation, { ...run, patched: [], seconds: 0 }) ?? '', /not loaded/)
})

test('mutation testing: at least as many mutations target the Raft simulation as it has invariant checkers', () => {
  const seen = mutations.map(asSeenBySimulation).filter((mutation) => mutation !== null)
  assert(seen.length >= CHECKERS)
})
