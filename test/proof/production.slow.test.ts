import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { copyFile, mkdtemp, readdir, readFile, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { promisify } from 'node:util'
import { mutations } from '../../lab/bugs/all.ts'

const build = join(import.meta.dirname, '../..')
const root = join(build, '..')

describe('the bugs injected for mutation testing cannot be enabled in a production build', () => {
  /** A folder with the same files as the container image: `dist`, `node_modules`, `protos`, `package.json`. */
  let app: string
  let files: { readonly path: string; readonly text: string }[]
  before(async () => {
    app = await mkdtemp(join(tmpdir(), 'production-'))
    const tsc = join(root, 'node_modules/.bin/tsc')
    const args = ['-p', join(root, 'tsconfig.build.json'), '--outDir', join(app, 'dist')]
    await promisify(execFile)(tsc, args)
    await symlink(join(root, 'node_modules'), join(app, 'node_modules'))
    await symlink(join(root, 'protos'), join(app, 'protos'))
    await copyFile(join(root, 'package.json'), join(app, 'package.json'))
    const found = await readdir(join(app, 'dist'), { recursive: true, withFileTypes: true })
    const paths = found
      .filter((each) => each.isFile())
      .map((each) => join(each.parentPath, each.name))
    files = await Promise.all(
      paths.map(async (path) => ({
        path: relative(join(app, 'dist'), path),
        text: await readFile(path, 'utf8'),
      })),
    )
  })
  after(() => rm(app, { recursive: true, force: true }))

  test('the production build contains no test, mutation or loader hook', () => {
    const compiled = files.filter(({ path }) => path.endsWith('.js'))
    assert(compiled.length > 100, `only ${compiled.length} files`)
    const ids = mutations.map(({ id }) => id)
    for (const { path, text } of files) {
      assert.doesNotMatch(path, /(^|\/)(test|proof|bench|bugs|mutations?)(\/|\.|$)|\.test\./)
      const words =
        /MUTATION|mutations\/|lab\/bugs|test\/proof\/|registerHooks|node:module|NODE_OPTIONS/
      assert.doesNotMatch(text, words, path)
      for (const id of ids) assert(!text.includes(id), `${path} names ${id}`)
    }
  })

  test('in the production build, only an allowlist of startup files reads process.env, and only the exercise command uses eval or the like', () => {
    const reading = files.filter(
      ({ path, text }) => path.endsWith('.js') && /\bprocess\.env\b/.test(text),
    )
    assert.deepEqual(reading.map(({ path }) => path).sort(), [
      'cli/main.js',
      'common/healthcheck.js',
      'common/process/lifecycle.js', // it sets how long the system looks for a name
      'music-raft/client/cli.js',
      'music-raft/server/main.js',
      'music-raft/server/recover.js',
      'picture-2pc/coordinator/main.js',
      'picture-2pc/coordinator/settle.js',
      'picture-2pc/participant/main.js',
      'picture-2pc/participant/refill.js',
    ])
    const matching = (pattern: RegExp) =>
      files
        .filter(({ path, text }) => path.endsWith('.js') && pattern.test(text))
        .map(({ path }) => path)
    assert.deepEqual(matching(/\beval\(|new Function\(/), [])
    // Its job is to run a learner's file. Nothing else leads there.
    assert.deepEqual(matching(/node:vm/), ['exercises/solution/solution.js'])
    assert.deepEqual(matching(/import\((?!')|\/exercises\/.*\.js'/), ['cli/commands/exercise.js'])
  })

  test('the Docker image contains only the production build, its protos, its dependencies and the starters of the exercises', async () => {
    const dockerfile = await readFile(join(root, 'Dockerfile'), 'utf8')
    const stages = dockerfile.split(/^FROM /m)
    const copied = (stages.at(-1) ?? '').split('\n').filter((line) => /^(COPY|ADD) /.test(line))
    assert.deepEqual(copied, [
      'COPY --from=build /app/package.json ./',
      'COPY --from=build /app/protos/*.proto protos/',
      'COPY --from=build /app/exercises/starters exercises/starters',
      'COPY --from=dependencies /app/node_modules node_modules',
      'COPY --from=build /app/dist dist',
    ])
    assert.match(dockerfile, /^RUN npm run build\b/m)
    assert.doesNotMatch(dockerfile, /NODE_OPTIONS|--import|--require|MUTATION/)
    const ignored = (await readFile(join(root, '.dockerignore'), 'utf8')).split('\n')
    assert.equal(ignored[0], '*', 'nothing reaches the build of the image but what is named')
    assert.deepEqual(
      ignored.filter((line) => /^!(\*|\.|test)/.test(line)),
      ['!.npmrc'],
    )
    assert(ignored.includes('**/test'))
    const { include, exclude }: Record<string, string[]> = JSON.parse(
      await readFile(join(root, 'tsconfig.build.json'), 'utf8'),
    )
    assert(include?.includes('test') === false && exclude?.includes('**/test/**'))
  })
})
