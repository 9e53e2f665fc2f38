import { appendFileSync } from 'node:fs'
import type { InitializeHook, LoadHook } from 'node:module'
import { mutations } from '../../../lab/bugs/all.ts'
import { type Edit, patched } from '../../../lab/bugs/mutation.ts'
import { unbundled } from '../../support/unbundled.ts'
import { narrators } from './narrators.ts'

export interface HooksData {
  /** The id of the bug to put in. Empty for none. */
  readonly id: string
  /** A file to which the path of every patched module is written. Empty for none. */
  readonly witness: string
  /** Whether the protocols print what they do. */
  readonly story: boolean
}

/** The folder of the test build. Modules outside of it are never patched. */
const BUILD = new URL('../../../', import.meta.url).href

let edits: readonly Edit[] = []
let witness = ''
let story = false

export const initialize: InitializeHook<HooksData> = (data) => {
  const mutation = mutations.find(({ id }) => id === data.id)
  if (mutation === undefined && data.id !== '') throw new Error(`no mutation ${data.id}`)
  edits = mutation?.edits ?? []
  witness = data.witness
  // A simulation prints the story of the failed seed by itself.
  story = data.story && mutation?.killer.file.includes('/simulation/') !== true
}

export const load: LoadHook = async (url, context, nextLoad) => {
  const loaded = await nextLoad(unbundled(url), context)
  if (!url.startsWith(BUILD) || loaded.source === undefined) return loaded
  const module = url.slice(BUILD.length).replace(/\.js$/, '.ts')
  const mine = edits.filter((edit) => edit.module === module)
  const narrator = story ? narrators[module] : undefined
  if (mine.length === 0 && narrator === undefined) return loaded
  const compiled =
    typeof loaded.source === 'string' ? loaded.source : new TextDecoder().decode(loaded.source)
  const source = mine.reduce(patched, compiled)
  if (mine.length > 0 && witness !== '') appendFileSync(witness, `${module}\n`)
  return { ...loaded, source: source + (narrator === undefined ? '' : told(narrator)) }
}

/** Code that replaces a class or function in its own module. All importers then get the new one. */
function told({ name, file }: { name: string; file: string }): string {
  const from = new URL(`narrators/${file}.js`, import.meta.url).href
  return `\nimport { narrated } from ${JSON.stringify(from)};\n${name} = narrated(${name}, ${JSON.stringify(name)});\n`
}
