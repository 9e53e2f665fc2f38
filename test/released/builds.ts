import { execFileSync } from 'node:child_process'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after } from 'node:test'
import { Child, shipped } from '../support/child.ts'
import { removeFolder, temporaryFolder } from '../support/leftovers.ts'

export const ROOT = join(import.meta.dirname, '../../..')
const builds = temporaryFolder('released-build-')
after(() => removeFolder(builds))

/** Builds a commit from the history of this repository. Says why it cannot. */
export function build(commit: string): string | false {
  const folder = join(builds, commit)
  mkdirSync(folder)
  try {
    execFileSync('sh', ['-c', `git archive ${commit} | tar -x -C "${folder}"`], {
      cwd: ROOT,
      stdio: 'pipe',
    })
  } catch {
    return `${commit} is not in this checkout`
  }
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
  const compiler = join(ROOT, 'node_modules/typescript/bin/tsc')
  const options = ['--noCheck', '--noEmit', 'false', '--outDir', 'dist']
  execFileSync(process.execPath, [compiler, ...options], { cwd: folder })
  // As `npm run build` does. Without it, a node would report the same version as this build.
  writeFileSync(join(folder, 'dist/commit'), commit)
  return false
}

/** Where `build` has put a commit. */
export function folderOf(commit: string): string {
  return join(builds, commit)
}

/** The output of the older builds of a process. */
export function logOf(name: string): string {
  return join(builds, `${name}.log`)
}

/** The same process, with the build of that commit. */
export function older(commit: string, main: string, { name, environment }: Child): Child {
  const child = new Child(name, shipped(join(builds, commit), main, logOf(name)), environment)
  after(() => child.end('SIGKILL'))
  return child
}
