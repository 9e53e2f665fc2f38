// Says in one sentence what keeps this program from running or from being built. Old versions of Node.js must be able to
// read this file, and it needs no package.
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const root = dirname(dirname(fileURLToPath(import.meta.url)))
/** An installed package has no sources. */
export const isCheckout = existsSync(join(root, 'tsconfig.json'))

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

export const hasPackagesToRun = () => !lacks(dependencies)

/** What to do if packages are missing that build this project. null: all are there. */
export function missingPackages() {
  if (!hasPackagesToRun()) return 'Packages are missing: run "npm ci" first.'
  if (!lacks(devDependencies)) return null
  return 'The packages that build this project are missing, because NODE_ENV is "production" or they were left out: run "npm ci --include=dev".'
}

/** Why the program cannot be built here. null: it can be. */
export function whyNotBuild() {
  const missing = missingPackages()
  if (missing !== null || !/[#?]/.test(root)) return missing
  return `The pages cannot be built in ${root}: rename the folder, so that its path has no # and no ?.`
}

export function end(sentence) {
  console.error(sentence)
  process.exit(1)
}
