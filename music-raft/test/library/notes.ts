// A machine for tests that need a large state or a long log.
import { defineMachine } from '../../library/index.ts'

/** Almost as much as one write may have. */
export const MEGABYTE = 'x'.repeat(990_000)

/** `keep` makes the state and the log grow. `fill` makes only the log grow. */
export const machine = defineMachine({
  name: 'notes',
  initial: (): string[] => [],
  commands: { keep: (notes, text: string) => notes.push(text), fill: (_notes, _text: string) => 0 },
  save: (notes) => notes,
  load: (rows) => rows,
})
