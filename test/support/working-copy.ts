import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, type See } from './child.ts'
import { temporaryFolder, watchProcess } from './leftovers.ts'

const ROOT = join(import.meta.dirname, '../../..')
export const ENVIRONMENT = { PATH: process.env['PATH'] }

/** A copy of the sources, which a test may edit. */
export function copyOfSources(copy = temporaryFolder('edit-')): string {
  for (const name of readdirSync(ROOT)) {
    if (/^(\.|dist|data$|docs$|node_modules$|certificates$|test-failures$)/.test(name)) continue
    cpSync(join(ROOT, name), join(copy, name), { recursive: true })
  }
  symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'), 'junction')
  return copy
}

/** Runs a script of the copy until the end of the test. */
export function run(copy: string, ...words: string[]) {
  const child = watchProcess(spawn(process.execPath, words, { cwd: copy, env: ENVIRONMENT }))
  const closed = once(child, 'close')
  let text = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (text += chunk))
  return {
    /** Waits for this output, and returns all that came since the last wait. */
    async says(pattern: RegExp): Promise<string> {
      const isOver = (see: See) => pattern.test(see(text)) || child.exitCode !== null
      await eventually(`${pattern}`, isOver, 240_000).catch(() => undefined)
      const said = text
      assert.match(said, pattern)
      text = said.slice(said.search(pattern)).replace(pattern, '')
      return said
    },
    async [Symbol.asyncDispose]() {
      child.kill('SIGTERM')
      await closed
    },
  }
}

/** Replaces a text in a file of the copy. */
export function edit(copy: string, path: string, before: string, after: string): void {
  const parts = readFileSync(join(copy, path), 'utf8').split(before)
  assert.equal(parts.length, 2, `${path} has this once: ${before}`)
  writeFileSync(join(copy, path), parts.join(after))
}

/** `npm run build` in the copy. */
export function build(copy: string) {
  const options = { cwd: copy, env: ENVIRONMENT, encoding: 'utf8', timeout: 300_000 } as const
  return spawnSync(process.execPath, ['scripts/build.mjs'], options)
}
