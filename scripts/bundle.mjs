// @ts-check
// Replaces each program of a build with one file that holds its modules and packages, because loading hundreds of files is
// most of a start. The compiled modules stay beside them: `votelab/raft` and the rarely used programs run from those.
// A bundle is not split, so a process that runs never loads a part of a later build.
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { build } from 'esbuild'
import { root } from '../cli/ready.mjs'
import { IN_PACKAGE } from './notices.mjs'

export const PROGRAMS = [
  'cli/main',
  'exercises/cli',
  'music-raft/client/cli',
  'music-raft/server/main',
  'picture-2pc/coordinator/main',
  'picture-2pc/participant/main',
]
/** Packages with native code. */
const EXTERNAL = ['@node-rs/crc32', 'fs-native-extensions', 'sharp']
const BANNER = `// The comment above each part names its source file. The licences of the packages are in THIRD-PARTY-LICENSES.txt.
const require = process.getBuiltinModule, __resolve = import.meta.resolve;`

/**
 * Resolves with the files that went into it.
 * @param {string} program
 * @param {string} folder
 * @param {import('esbuild').LogLevel} logLevel
 */
export async function bundleOne(program, folder, logLevel = 'warning') {
  const options = bundleOptions(program, folder)
  const { outfile } = options
  const { metafile } = await build({ ...options, logLevel })
  writeFileSync(outfile, withPlainComments(readFileSync(outfile, 'utf8')))
  return Object.keys(metafile.inputs)
}

/**
 * @param {string} program
 * @param {string} folder
 * @returns {import('esbuild').BuildOptions & { outfile: string, metafile: true }}
 */
export function bundleOptions(program, folder) {
  return {
    absWorkingDir: root,
    entryPoints: [`${program}.ts`],
    outfile: join(folder, `${program}.js`),
    bundle: true,
    platform: 'node',
    target: 'node20.19',
    format: 'esm',
    external: EXTERNAL,
    // CommonJS packages still call `require`, but only for the modules of Node.js.
    banner: { js: BANNER },
    sourcemap: true,
    sourcesContent: false,
    metafile: true,
    plugins: [keepFolders(join(root, dirname(program)))],
  }
}

/**
 * V8 keeps the text of a program, and a single dash or ellipsis would double its size. esbuild escapes those in strings.
 * @param {string} text
 */
function withPlainComments(text) {
  return text.replace(/^ *(\/\/|\/?\*+ ).*/gm, (comment) =>
    comment.replace(/[\u0100-\uffff]/g, '-'),
  )
}

/**
 * Modules find pages, programs and .proto files from their own folder. With this plugin, each still gets the folder that it
 * has without a bundle.
 * @param {string} home the folder of the program's source
 * @returns {import('esbuild').Plugin}
 */
function keepFolders(home) {
  /** @type {(path: string, base: string) => string} */
  const code = (path, base) => `require('node:url').fileURLToPath(new URL('${path}', ${base}))`
  /** @type {(from: string, file: string) => string} */
  const folderOf = (from, file) => relative(from, dirname(file)).replaceAll('\\', '/')
  return {
    name: 'keep-folders',
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.[cm]?[jt]s$/ }, ({ path }) => {
        const [, , name, inside] = IN_PACKAGE.exec(folderOf(root, path)) ?? []
        const folder =
          name === undefined
            ? code(`./${folderOf(home, path)}`, 'import.meta.url')
            : code(`.${inside}`, `__resolve('${name}/package.json')`)
        const source = readFileSync(path, 'utf8')
        return {
          contents: source.replace(/\b(__dirname|import\.meta\.dirname)\b/g, folder),
          loader: 'default',
        }
      }),
  }
}
