import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { RULES as commitRules } from '../commit/words.ts'
import { RULES as raftRules } from '../raft/rules.ts'
import { excerpt } from '../run/excerpt.ts'

const ROOT = join(import.meta.dirname, '../../..')

test('lab: every safety rule explained in the lab points to an existing function, whose source code is bundled with the web page', () => {
  const carried = readFileSync(join(ROOT, 'lab/web/source.ts'), 'utf8')
  for (const { term, code } of [...Object.values(raftRules), ...Object.values(commitRules)]) {
    const lines = excerpt(readFileSync(join(ROOT, code.file), 'utf8'), code.name).split('\n')
    assert.ok(lines.length > 2, `${term}: ${lines.join('\n')}`)
    assert.equal(lines.at(-1), '}', term)
    assert.ok(carried.includes(`'${code.file}'`), code.file)
  }
})
