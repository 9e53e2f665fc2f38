import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { end, missingPackages, root } from '../cli/ready.mjs'

export const compiler = join(root, 'node_modules', 'typescript', 'bin', 'tsc')

/** The folder for compiled tests and the programs that use them. Nothing in it is shipped. */
export const testBuild = join(root, '.test-build')

/** Runs the TypeScript compiler, which prints what it finds. Resolves with its exit code. */
export async function compile(project, folder, ...flags) {
  const missing = missingPackages()
  if (missing !== null) end(missing)
  await import('./generate-types.mjs')
  return runNode(compiler, '-p', join(root, project), '--outDir', folder, ...flags)
}

/** Runs Node.js in this terminal, passes SIGTERM on to it, and resolves with its exit code. */
export async function runNode(...words) {
  const child = spawn(process.execPath, words, { stdio: 'inherit' })
  const passOn = (signal) => child.kill(signal)
  const leaveIt = () => undefined // a terminal sends Ctrl-C to the child as well
  process.on('SIGTERM', passOn).on('SIGINT', leaveIt)
  const [code] = await once(child, 'close')
  process.off('SIGTERM', passOn).off('SIGINT', leaveIt)
  return code ?? 1
}

/**
 * Brings the test build up to date, or ends this process with the compiler's exit code. The compiler writes its output
 * even if it finds errors, so with `despiteErrors` this goes on. Resolves with whether there were any.
 */
export async function compileTests({ despiteErrors = false } = {}) {
  removeStale(testBuild)
  const code = await compile('tsconfig.json', testBuild)
  if (code !== 0 && !despiteErrors) process.exit(code)
  const { bundleForTests } = await import('./bundle-for-tests.mjs')
  await bundleForTests(testBuild)
  return code !== 0
}

/**
 * Removes the output of sources that do not exist any more, so that deleted tests are not run. The rest stays,
 * because it makes the next build faster.
 */
function removeStale(output) {
  if (!existsSync(output)) return
  for (const entry of readdirSync(output, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || !/\.js(\.map)?$/.test(entry.name)) continue
    const path = join(entry.parentPath, entry.name)
    const source = join(root, relative(output, path).replace(/\.js(\.map)?$/, '.ts'))
    if (!existsSync(source)) rmSync(path)
  }
}
