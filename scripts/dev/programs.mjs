// The programs of `npm run dev`: the same bundles as in dist, but esbuild keeps what it has parsed, and checks no types.
import { mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { context, formatMessages } from 'esbuild'
import { bundleOptions } from '../bundle.mjs'

export class Program {
  /** The files that went into it, relative to the project. */
  inputs = new Set()
  /** Whether one of them was saved since it was last written. */
  isOutdated = true
  #context
  #hash = ''

  /**
   * @param {string} name its source, without the ending
   * @param {string} folder the build
   */
  constructor(name, folder) {
    this.#context = context({ ...bundleOptions(name, folder), write: false, logLevel: 'silent' })
  }

  /** Builds it in memory. Rejects with the errors of esbuild. */
  async build() {
    return (await this.#context).rebuild()
  }

  /**
   * Returns its path if its code is not the same as before.
   * @param {import('esbuild').BuildResult} result
   * @returns {string | null}
   */
  write({ outputFiles, metafile }) {
    for (const { path, contents } of outputFiles) {
      mkdirSync(dirname(path), { recursive: true })
      // A node that is starting must not read half a file.
      writeFileSync(`${path}.new`, contents)
      renameSync(`${path}.new`, path)
    }
    this.inputs = new Set(Object.keys(metafile.inputs))
    this.isOutdated = false
    const { path, hash } = outputFiles.find((file) => file.path.endsWith('.js'))
    const isSame = hash === this.#hash
    this.#hash = hash
    return isSame ? null : path
  }
}

/**
 * Builds those that are outdated, and resolves with the paths of those whose code has changed. If one cannot be built,
 * it writes none, so that all nodes keep running the same sources.
 * @param {readonly Program[]} programs
 * @returns {Promise<string[]>}
 */
export async function update(programs) {
  const outdated = programs.filter(({ isOutdated }) => isOutdated)
  const results = await Promise.allSettled(outdated.map((program) => program.build()))
  const failure = results.find(({ status }) => status === 'rejected')?.reason
  if (failure?.errors !== undefined) {
    throw new Error((await formatMessages(failure.errors, { kind: 'error' })).join('').trim())
  }
  if (failure !== undefined) throw failure
  return outdated.flatMap((program, at) => program.write(results[at].value) ?? [])
}
