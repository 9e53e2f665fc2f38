import { defineMachine, type NodeOf } from '../../../library/index.ts'

export interface Task {
  id: number
  owner?: string | undefined
  title: string
  priority?: number
}

/** What a version of the machine does otherwise than the first. */
export interface Edit {
  /** The text in the result of `add`. */
  readonly word?: string
  /** `add` throws for ids that are a multiple of this. */
  readonly refuses?: number
  /** Where the default of a new field is set. */
  readonly priority?: 'load' | 'both'
}

/** A snapshot drops the undefined `owner`, so `assign` then returns its keys in another order. */
export function tasksOf({ word = 'adedd', refuses = 0, priority }: Edit = {}) {
  return defineMachine({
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
      assign: (tasks, id: number) => Object.assign(tasks.get(id) ?? {}, { owner: 'me' }),
      other: (_tasks, _text: string) => undefined,
    },
    save: (tasks) => tasks.values(),
    load(rows) {
      const filled = rows.map((row) => (priority ? { ...row, priority: row.priority ?? 0 } : row))
      return new Map(filled.map((row) => [row.id, row]))
    },
  })
}

export type Tasks = ReturnType<typeof tasksOf>
export type TasksNode = NodeOf<Tasks>
