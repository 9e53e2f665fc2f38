/** A function of a core that made a decision. The page shows its source. */
export interface CodeRef {
  /** The path from the root of the project. */
  readonly file: string
  readonly name: string
}

/** The usual name of a rule, and where it is described. */
export interface Rule {
  readonly term: string
  /** The paper or book, with the section. */
  readonly source: string
  readonly code: CodeRef
}

/** One thing that happened, described in one sentence. */
export interface Line {
  readonly at: number
  readonly text: string
  /** For a decision: the comparison that made it. */
  readonly why?: string
  /**
   * `main` is important enough to stop there. `deed` is an action of the viewer. `broken` is an invariant violation
   * or a failed assertion.
   */
  readonly weight: 'main' | 'plain' | 'deed' | 'broken'
  readonly rule: Rule | null
}

export type Words = Omit<Line, 'at'>

/** How a message looks while it is in flight. */
export interface Pill {
  /** One or two words. If it is empty, the message is drawn as a dot. */
  readonly text: string
  readonly tone: 'ask' | 'yes' | 'no' | 'data' | 'quiet'
  /** What the message says, and the name of its RPC. It is for a click and for screen readers. */
  readonly title: string
}

/** A moment of a recording that is worth going to. */
export interface Chapter {
  readonly at: number
  readonly title: string
  /** Follows the title if the moment is not known exactly. */
  readonly span?: string
  /** Something went wrong here, for example a node stopped. */
  readonly isFault?: boolean
  /** For what can happen thousands of times: the title of several such chapters in a row, after their number. */
  readonly plural?: string
}
