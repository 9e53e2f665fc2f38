// Says in one sentence what keeps this program from running or from being built. Old versions of Node.js must be able to
// read this file, and it needs no package.
import assert from 'node:assert'
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const root = dirname(dirname(fileURLToPath(import.meta.url)))
/** An installed package has no sources. */
export const isCheckout = existsSync(join(root, 'tsconfig.json'))

/** The exit code if nothing could run. For `exercise`, 1 means a counter-example. */
export const FAILURE = process.argv[2] === 'exercise' ? 2 : 1

const { dependencies, devDependencies } = JSON.parse(
  readFileSync(join(root, 'package.json'), 'utf8'),
)
const lacks = (packages) =>
  Object.keys(packages).some((name) => !existsSync(join(root, 'node_modules', name)))

const [major, minor] = process.versions.node.split('.').map(Number)
if (major < 20 || (major === 20 && minor < 19)) {
  end(
    `Node.js ${process.versions.node} is too old: install 20.19 or later, from https://nodejs.org. We recommend 24.`,
  )
}
// These lack `process.getBuiltinModule`, which the bundles need. It was added to 20 later than they were released.
if (major === 21 || (major === 22 && minor < 3)) {
  end(
    `Node.js ${process.versions.node} cannot run this program, nor can any from 21 to 22.2: install 22.3 or later, from https://nodejs.org.`,
  )
}

const OTHER_PLATFORM = 'The installed packages lack the binaries for this platform: run "npm ci".'

/**
 * Whether `use` throws, given the `require` of this package. False if the package is not installed.
 * @param {string} name
 * @param {(require: NodeJS.Require) => unknown} use
 */
function failsIn(name, use) {
  const manifest = join(root, 'node_modules', name, 'package.json')
  try {
    if (existsSync(manifest)) use(createRequire(realpathSync(manifest)))
    return false
  } catch {
    return true
  }
}

/** pnpm gives gRPC an older protobufjs than the one that common/rpc/message-reader.ts extends. */
export const hasTwoProtobufs = () =>
  failsIn('@grpc/proto-loader', (require) =>
    assert.strictEqual(
      require.resolve('protobufjs'),
      createRequire(import.meta.url).resolve('protobufjs'),
    ),
  )

/** What to do if a build cannot run with the installed packages. null: it can. */
export function whyNotRun() {
  if (lacks(dependencies)) return 'Packages are missing: run "npm ci" first.'
  return failsIn('@node-rs/crc32', (require) => require('./')) ? OTHER_PLATFORM : null
}

/** @param {string} name of a tool that has an optional package for each platform */
const lacksBinary = (name) =>
  failsIn(name, (require) =>
    Object.keys(require('./package.json').optionalDependencies)
      .filter((each) => each.endsWith(`${process.platform}-${process.arch}`))
      .map((each) => require.resolve(`${each}/package.json`)),
  )

/** What to do if packages are missing that build this project. null: all are there. */
export function missingPackages() {
  const obstacle = whyNotRun()
  if (obstacle !== null) return obstacle
  if (!lacks(devDependencies))
    return ['esbuild', 'typescript'].some(lacksBinary) ? OTHER_PLATFORM : null
  return 'The packages that build this project are missing, because NODE_ENV is "production" or they were left out: run "npm ci --include=dev".'
}

export function end(sentence) {
  console.error(sentence)
  process.exit(FAILURE)
}
