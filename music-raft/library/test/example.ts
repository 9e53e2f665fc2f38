import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { temporaryFolder } from '../../../test/support/leftovers.ts'
import type { Machine } from '../index.ts'

type Values = Map<string, unknown>

export type KeyValueCommands = {
  put(values: Values, input: { key: string; value: unknown }): undefined
  delete(values: Values, input: { key: string }): boolean
  add(values: Values, input: { key: string; amount: number }): number
}

/** The machine of examples/key-value, which is JavaScript. */
export type KeyValue = Machine<Values, KeyValueCommands, [string, unknown]>

const EXAMPLES = join(import.meta.dirname, '../../../../examples')

/** A folder with the files of an example, in which `votelab/raft` is that of the test build. */
export function exampleProject(name = 'key-value'): string {
  const folder = temporaryFolder(`${name}-`)
  cpSync(join(EXAMPLES, name), folder, { recursive: true })
  const votelab = join(folder, 'node_modules/votelab')
  mkdirSync(votelab, { recursive: true })
  const manifest = { type: 'module', exports: { './raft': './raft.js' } }
  writeFileSync(join(votelab, 'package.json'), JSON.stringify(manifest))
  const library = new URL('../index.js', import.meta.url)
  writeFileSync(join(votelab, 'raft.js'), `export * from ${JSON.stringify(library)}`)
  return folder
}

export async function exampleMachine(): Promise<KeyValue> {
  const url = pathToFileURL(join(exampleProject(), 'machine.mjs'))
  return ((await import(url.href)) as { machine: KeyValue }).machine
}
