import assert from 'node:assert/strict'
import { readdir, readFile } from 'node:fs/promises'
import { isBuiltin } from 'node:module'
import { join } from 'node:path'
import { MUSIC_TRICKS, PICTURE_TRICKS } from '../../bench/trick-list.ts'
import type { OrdinaryUser } from './ordinary-user.ts'

const NODES = ['music-raft/server', 'picture-2pc/coordinator', 'picture-2pc/participant']
const BUNDLES = [
  ...NODES.map((node) => `${node}/main.js`),
  'cli/main.js',
  'music-raft/client/cli.js',
]

/** Checks what bundling could break in the package that is installed at `root`. */
export async function checkBundles(user: OrdinaryUser, root: string): Promise<void> {
  const read = (path: string) => readFile(join(root, path), 'utf8')
  const licences = await read('dist/THIRD-PARTY-LICENSES.txt')
  for (const bundle of BUNDLES) {
    const text = await read(`dist/${bundle}`)
    const packages = new Set(text.match(/(?<=^\/\/ \S*node_modules\/)(@[^/]+\/)?[^/]+/gm))
    assert(packages.has('@grpc/grpc-js'), `${bundle} is no bundle`)
    for (const name of packages) assert(licences.includes(`== ${name} `), `${name} has no licence`)
    for (const [, name = ''] of text.matchAll(/__require\("(.*?)"\)/g)) {
      // `debug` works without supports-color.
      assert(isBuiltin(name) || name === 'supports-color', `${bundle} cannot require ${name}`)
    }
    assert(!text.includes('zod/v4/locales/de.js'), `${bundle} has all of zod: write import * as z`)
  }
  const manual = await readdir(join(root, 'docs'))
  const named = (await read('dist/cli/main.js')).match(/(?<=docs\/)[\w-]+\.md/g) ?? assert.fail()
  for (const page of named) assert(manual.includes(page), `a message names docs/${page}`)
  for (const name of manual) assert.match(name, /\.md$/)
  const web = await readdir(join(root, 'dist/web'), { recursive: true })
  const pages = web.filter((name) => /assets.index-.*\.js$|lab\.html$/.test(name))
  assert.equal(pages.length, 3)
  for (const text of [
    licences,
    ...(await Promise.all(pages.map((it) => read(`dist/web/${it}`)))),
  ]) {
    assert.match(text, /== preact [^=]*Copyright[^=]*Permission is hereby granted/)
  }
  assert.match(
    await read('dist/music-raft/library/index.js'),
    /from ['"]\.\//,
    'the library is no bundle',
  )

  for (const { name, edit } of [...MUSIC_TRICKS, ...PICTURE_TRICKS]) {
    for (const file of edit[0].filter((each) => each.startsWith('dist/'))) {
      assert(
        BUNDLES.includes(file.slice('dist/'.length)) && edit[1].test(await read(file)),
        `the bench cannot take ${name} out of ${file}`,
      )
    }
  }

  // Without settings, a node calls process.exit.
  const crash = 'data:text/javascript,process.exit = () => { throw new Error() }'
  for (const node of NODES) {
    const main = join(root, 'dist', node, 'main.js')
    await assert.rejects(
      user.run('node', '--enable-source-maps', '--import', crash, main),
      /common\/process\/lifecycle\.ts:\d+/,
    )
  }
}
