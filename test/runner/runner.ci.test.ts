// Runs a copy of the runner on test files that are written here.
import assert from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { project } from './project.ts'

test('a failure keeps its error, the log of its node and its command, and --failed runs only that file with the same seed', () => {
  const { root, run, read } = project({
    'node.js': `console.log('the disk is full'); process.exitCode = 74`,
    'good.test.js': `test('good', () => {}); test('other', { skip: 'needs root' }, () => {})`,
    'bad.test.js': `test('it serves', async () => {
      fs.appendFileSync('runs', process.env.SEED)
      const node = new Child('node7', 'node.js', { PORT: '1' })
      node.start()
      await node.exit
      await eventually('it is mended', (see) => see({ mended: fs.existsSync('mended') }).mended, 200)
    })`,
  })
  const { status, stdout } = run([], { SEED: '7' })
  assert.equal(status, 1)
  assert.match(stdout, /good.test.ts: other # needs root.*\n1 passed, 1 failed, 1 skipped\n/s)
  const path = stdout.trim().split(' ').at(-1) ?? ''
  assert.match(read(path), /SEED='7' npm test -- bad.test.ts.*It last saw: \{ mended: false \}/s)
  const log = read(join(path, '..', /\S+node7\S+/.exec(read(path))?.[0] ?? ''))
  assert.match(log, /PORT=1 .*\nthe disk is full\n.*ended with 74\n$/)
  assert(!existsSync(join(root, 'test-failures/good.test')))

  writeFileSync(join(root, 'mended'), '')
  assert.match(run(['--failed']).stdout, /\n1 passed, 0 failed, 0 skipped\n/)
  assert.match(run(['--failed']).stdout, /^No failed file/)
  assert.equal(read('runs'), '77', 'nothing is tried again by itself')
  assert(existsSync(join(root, path)), 'the evidence outlives a pass')
})

test('a file fails if it cannot load, if a hook fails, if it exits early, or if it throws after its tests', () => {
  const { status, stdout } = project({
    'load.test.js': `throw new Error('cannot load')`,
    'hook.test.js': `describe('suite', () => { before(() => { throw new Error('no cluster') }); test('a', () => {}) })`,
    'exit.test.js': `test('quits', () => process.exit(0))`,
    'late.test.js': `test('a', () => void setTimeout(() => { throw new Error('too late') }, 100))`,
  }).run([])
  assert.equal(status, 1)
  assert.doesNotMatch(stdout, /✔/)
  for (const why of [/cannot load/, /no cluster/, /ended early/, /too late/])
    assert.match(stdout, why)
})

test('a file that hangs is ended, and its failure names the test', () => {
  const { stdout } = project({
    'a.test.js': `test('waits', () => new Promise(() => setInterval(() => {}, 1000)))`,
  }).evaluate(`import { runFile } from './.test-build/test/runner/run-file.js'
    const { reports } = await runFile({ path: 'a.test.ts' }, { concurrency: 1, timeoutMs: 6000 })
    console.log(reports.at(-1).text)`)
  assert.equal(stdout, 'The process did not end within 6 s.\nNot finished: waits\n')
})

for (const files of ['a', 'abc']) {
  test(`files and suites together use the whole budget, and no more (files: ${files.length})`, () => {
    const code = `describe('suite', { concurrency }, () => {
      for (const name of 'xyz') test(name, async () => {
        fs.appendFileSync('steps', '+')
        await eventually('two have run at once', () => fs.readFileSync('steps', 'utf8').includes('++'))
        await new Promise((resolve) => setTimeout(resolve, 100))
        fs.appendFileSync('steps', '-')
      })
    })`
    const { run, read } = project(
      Object.fromEntries([...files].map((name) => [`${name}.test.js`, code])),
    )
    assert.equal(run([], { TESTS_AT_ONCE: '2' }).status, 0)
    let running = 0
    for (const step of read('steps')) {
      running += step === '+' ? 1 : -1
      assert(running <= 2)
    }
  })
}
