import assert from 'node:assert/strict'
import { copyFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { removeFolder, temporaryFolder } from '../test/support/leftovers.ts'
import { needsLinux } from '../test/support/needs.ts'
import { cpuMicrosOf } from './load/load.ts'
import { report, reportCommand } from './report.ts'

test('docs/PERFORMANCE.md and the README match the report generated from the committed benchmark results', () => {
  assert.deepEqual(report(join(import.meta.dirname, '../..'), { check: true }), [])
})

test('bench: report notices each of the README’s four ratios, and corrects it', (t) => {
  const root = temporaryFolder('report-')
  t.after(() => removeFolder(root))
  cpSync(join(import.meta.dirname, '../../docs/results'), join(root, 'docs/results'), {
    recursive: true,
  })
  const right = readFileSync(join(import.meta.dirname, '../../README.md'), 'utf8')
  const ratios = right.match(/\d\.\d\d(?= times)/g) ?? []
  assert.equal(ratios.length, 4)
  for (const ratio of ratios) {
    writeFileSync(join(root, 'README.md'), right.replace(`${ratio} times`, '9.99 times'))
    assert.deepEqual(report(root, { check: false }), ['README.md'])
    assert.equal(readFileSync(join(root, 'README.md'), 'utf8'), right)
  }
})

test('bench: report --check changes nothing, and exits with 1 while docs/PERFORMANCE.md is out of date', (t) => {
  const root = temporaryFolder('report-')
  t.after(() => removeFolder(root))
  mkdirSync(join(root, 'docs'))
  copyFileSync(
    join(import.meta.dirname, '../../docs/results/2pc-node24.json'),
    join(root, 'a.json'),
  )
  const page = join(root, 'docs/PERFORMANCE.md')
  const outdated = '<!-- a.json -->\nold figures\n<!-- end -->\n'
  writeFileSync(page, outdated)
  const said: string[] = []
  const run = (...words: string[]) => reportCommand(root, words, (line) => said.push(line))
  assert.equal(run('--check'), 1)
  assert.equal(readFileSync(page, 'utf8'), outdated)
  assert.deepEqual([run(), run('--check')], [0, 0])
  assert.deepEqual(said, ['docs/PERFORMANCE.md is not what the results say'])
})

test('bench: cpuMicrosOf measures CPU times shorter than a scheduler tick', {
  skip: needsLinux,
}, () => {
  const before = cpuMicrosOf([process.pid])
  const until = process.cpuUsage().user + 3000
  while (process.cpuUsage().user < until);
  const used = cpuMicrosOf([process.pid]) - before
  assert.ok(used > 2000, `${used} µs`)
  assert.equal(cpuMicrosOf([]), 0)
})
