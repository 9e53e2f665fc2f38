// A switch turns a rule off by patching the text of the compiled core. The build makes them with this.
import { mutations } from './bugs/all.ts'
import { patched } from './bugs/mutation.ts'
import { commitLessons, freePlay, raftLessons } from './lessons/all.ts'

export interface Switches {
  /** By the id of a bug: the patched code of each module that it changes, by the path of the compiled module. */
  readonly patches: ReadonlyMap<string, ReadonlyMap<string, string>>
  /** Names the switches that are left out, because the code that they patch was edited. Null if all are there. */
  readonly warning: string | null
}

/** `read` returns the code of a compiled module. */
export function makeSwitches(read: (path: string) => string): Switches {
  const all = [...raftLessons, ...commitLessons, ...Object.values(freePlay)].flatMap(
    ({ without, rules = [] }) => rules.concat(without ?? []),
  )
  const patches = new Map<string, Map<string, string>>()
  const missing: string[] = []
  for (const [id, rule] of new Map(all.map(({ bug, rule }) => [bug, rule]))) {
    const edits = mutations.find((each) => each.id === id)?.edits
    if (edits === undefined) throw new Error(`no known bug is called ${id}`)
    const modules = new Map<string, string>()
    try {
      for (const edit of edits) {
        const path = edit.module.replace(/\.ts$/, '.js')
        modules.set(path, patched(modules.get(path) ?? read(path), edit))
      }
      patches.set(id, modules)
    } catch {
      missing.push(`"${rule}" (${id} in lab/bugs)`)
    }
  }
  const warning = `Warning: the code of a rule was edited, so the lab has no switch for ${missing.join(' and ')}.`
  return { patches, warning: missing.length === 0 ? null : warning }
}
