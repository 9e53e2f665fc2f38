/** A patch of one place in the compiled code. Known bugs consist of these, and exist only in test code. */
export interface Edit {
  /** Path of the source, from the root of the project. */
  readonly module: string
  /** The code to replace. It must occur exactly once in the compiled module. All white space counts as equal. */
  readonly find: string
  readonly replace: string
}

/** The test that must fail with the bug, and pass without it. */
export interface Killer {
  /** Path of the source of the test, from the root of the project. */
  readonly file: string
  /** A part of its title. */
  readonly title: string
  /** What its error must contain. If it fails for another reason, it has not found the bug. */
  readonly sees: RegExp
}

export interface Mutation {
  /** A group of known bugs, like `R1`, and then the name of this one. */
  readonly id: string
  /** What goes wrong, in one line. */
  readonly story: string
  /** What the correct code does. */
  readonly rule: string
  readonly edits: readonly Edit[]
  readonly killer: Killer
  /** Another test that must find it. This shows for each checker of a simulation that it can fail. */
  readonly also?: Killer
}

/** Puts a patch in. Throws if its place is not there exactly once, because then there would be no bug to find. */
export function patched(compiled: string, { module, find, replace }: Edit): string {
  const [place, another] = places(compiled, find)
  if (place === undefined) throw new Error(`${module} does not contain: ${find}`)
  if (another !== undefined) throw new Error(`${module} contains more than once: ${find}`)
  return compiled.slice(0, place.start) + replace + compiled.slice(place.end)
}

/** The places where a piece of code occurs. All white space counts as equal. */
export function places(compiled: string, find: string): { start: number; end: number }[] {
  const words = find.trim().split(/\s+/)
  const pattern = words.map((word) => word.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')).join('\\s+')
  return [...compiled.matchAll(new RegExp(pattern, 'g'))].map(({ index, 0: found }) => ({
    start: index,
    end: index + found.length,
  }))
}

/** A short way to write an edit in a table. */
export function edit(module: string, find: string, replace: string): Edit {
  return { module, find, replace }
}

/** If `sees` is missing, every failed assertion counts, in the test or in the protocol. */
export function killedBy(file: string, title: string, sees = /ERR_ASSERTION/): Killer {
  return { file, title, sees }
}

/** The simulation of Raft clusters must find it. `checker` matches the message of one of its checkers. */
export function seenBy(checker: RegExp): Killer {
  return killedBy(
    'music-raft/test/simulation/simulation.slow.test.ts',
    'seeded simulations',
    checker,
  )
}
