import { defineMachine, type NodeOf } from '../../../library/index.ts'

export interface Task {
  id: number
  owner?: string | undefined
  title: string
  priority?: number
  touches?: number
}

/** What a version of the machine does otherwise than the first. */
export interface Edit {
  /** The text in the result of `add`. */
  readonly word?: string
  /** `add` throws for ids that are a multiple of this. */
  readonly refuses?: number
  /** Where the default of a new field is set. */
  readonly priority?: 'load' | 'both'
  /** `load` drops the rows whose ids are a multiple of this. */
  readonly drops?: number
  /** It has the command `addV2`, which sets a new field. */
  readonly hasV2?: boolean
  readonly assign?: 'is removed' | 'only throws'
}

/** A snapshot drops the undefined `owner`, so `assign` then returns its keys in another order. */
export function tasksOf(edit: Edit = {}) {
  const { word = 'adedd', refuses = 0, priority, drops = 0 } = edit
  const machine = defineMachine({
    name: 'tasks',
    initial: () => new Map<number, Task>(),
    commands: {
      add(tasks, id: number) {
        if (id % refuses === 0) throw new Error('refused')
        tasks.set(id, {
          id,
          owner: undefined,
          title: 't',
          ...(priority === 'both' && { priority: 0 }),
        })
        return word
      },
      addV2: (tasks, id: number) => void tasks.set(id, { id, title: 't', priority: 5 }),
      assign(tasks, id: number) {
        if (edit.assign === 'only throws') throw new Error('assign was removed')
        return Object.assign(tasks.get(id) ?? {}, { owner: 'me' })
      },
      /** No edit changes this command, but its result shows every edit of a record. */
      touch(tasks) {
        const first = tasks.get(1)
        if (first) first.touches = (first.touches ?? 0) + 1
        return [...tasks.values()]
      },
      other: (_tasks, _text: string) => undefined,
    },
    save: (tasks) => tasks.values(),
    load(rows) {
      const filled = rows.map((row) => (priority ? { ...row, priority: row.priority ?? 0 } : row))
      return new Map(filled.filter(({ id }) => id % drops !== 0).map((row) => [row.id, row]))
    },
  })
  if (!edit.hasV2) Reflect.deleteProperty(machine.commands, 'addV2')
  if (edit.assign === 'is removed') Reflect.deleteProperty(machine.commands, 'assign')
  return machine
}

export type Tasks = ReturnType<typeof tasksOf>
export type TasksNode = NodeOf<Tasks>
