import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { appendFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Installation } from './drill/installation.ts'
import { eventually } from './support/child.ts'
import { copyOfSources, ENVIRONMENT, run } from './support/working-copy.ts'

const RULES = 'picture-2pc/protocol/pictures.ts'

test('npm run dev restarts the nodes whose code was saved, despite type errors but not after a syntax error', async () => {
  const copy = copyOfSources()
  const builds = () => readdirSync(copy).filter((name) => name.startsWith('dist'))
  const source = readFileSync(join(copy, RULES), 'utf8')
  await using at = await Installation.create()
  const like = async () => (await at.fetch('http-node1', '/like/a.png', { method: 'POST' })).text()
  {
    await using dev = run(copy, 'scripts/dev.mjs', '2pc', '--data', at.data)
    await dev.says(/Save a source file/)
    const body = new FormData()
    body.set('file', new Blob(['bytes']), 'a.png')
    assert.ok((await at.fetch('http-node1', '/upload', { method: 'POST', body })).ok)
    const [participant, coordinator] = [
      await at.processOf('grpc-node1'),
      await at.processOf('http-node1'),
    ]

    writeFileSync(join(copy, RULES), `${source}\nconst = (`)
    await dev.says(/The build failed.*pictures\.ts/s)
    assert.match(await like(), /COMMITTED/)
    assert.equal(await at.processOf('grpc-node1'), participant)

    // The picture has one like only if the nodes have kept their data.
    const rule = "if (this.byName.get(filename)?.likes === 1) return 'TOO_POPULAR'\n"
    const edited = source.replace('const refusal = this.refusal(', `${rule}$&`)
    writeFileSync(join(copy, RULES), edited)
    assert.doesNotMatch(await dev.says(/The new code runs on 3 of 3/), /the end of npm start/)
    await eventually('they vote no', async (see) => see(await like()).includes('TOO_POPULAR'))
    assert.equal(await at.processOf('http-node1'), coordinator)
    await dev.says(/Type errors.*TOO_POPULAR/s)

    const page = join(copy, 'picture-2pc/web/index.html')
    writeFileSync(page, readFileSync(page, 'utf8').replace('<title>', '<title>Edited '))
    await dev.says(/The page of picture-2pc is built/)
    assert.match(await (await at.fetch('http-node1', '/')).text(), /<title>Edited /)
    assert.ok(!builds().includes('dist'))
  }
  assert.deepEqual(builds(), [])
})

test('under npm start, a node that is started again says so if one of its own sources is newer than its build', async () => {
  const copy = copyOfSources()
  await using at = await Installation.create()
  await using start = run(copy, 'cli/program.mjs', 'start', '2pc', '--data', at.data)
  const restart = async (node: string) => {
    await eventually('it runs', async (see) =>
      new RegExp(`${node} +running`).test(see(await at.run(['nodes'])).text),
    )
    await at.succeed('nodes', 'kill', node)
    await at.succeed('nodes', 'start', node)
  }
  await start.says(/Data is in/)
  await restart('grpc-node1')
  appendFileSync(join(copy, RULES), '// edited\n')
  await restart('http-node1')
  await restart('grpc-node2')
  const said = await start.says(/grpc-node2 runs the old code: \S+pictures\.ts is newer/)
  assert.doesNotMatch(said, /node1 runs the old code/)
})

test('npm test -- WORD reports type errors and runs the tests, while npm test stops at them', () => {
  const copy = copyOfSources()
  const config = JSON.parse(readFileSync(join(copy, 'tsconfig.json'), 'utf8'))
  writeFileSync(
    join(copy, 'tsconfig.json'),
    JSON.stringify({ ...config, include: ['only', 'test/runner/run.ts'] }),
  )
  mkdirSync(join(copy, 'only'))
  writeFileSync(
    join(copy, 'only/chosen.test.ts'),
    `import { writeFileSync } from 'node:fs'
    import { test } from 'node:test'
    export const wrong: number = 'text'
    test('runs', () => writeFileSync('has-run', ''))`,
  )
  const npmTest = (...words: string[]) =>
    spawnSync(process.execPath, ['scripts/test.mjs', ...words], { cwd: copy, env: ENVIRONMENT })
  assert.notEqual(npmTest().status, 0)
  assert.ok(!readdirSync(copy).includes('has-run'))
  const { status, stdout } = npmTest('chosen')
  assert.match(String(stdout), /error TS2322/)
  assert.equal(status, 0)
  assert.ok(readdirSync(copy).includes('has-run'))
})
