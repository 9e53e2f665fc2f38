// A run is a list of steps, and any part of such a list is a run too: a step that is impossible is skipped, and a
// message that no step delivers is lost.

export interface Message {
  readonly from: string
  readonly to: string
  readonly type: string
  readonly json: string
  /** The id of the step that sent it. 0: the first start of its sender. */
  readonly sentBy: number
  arrivals: number
  isLost: boolean
}

/** What a client asks for: a command of Raft, or a transaction. */
export interface Request {
  readonly name: string
  /** The participant that cannot prepare this transaction. */
  readonly refuser: string | null
}

/** The `nth` message that the step `sentBy` sent to a node, counted from 0. */
interface MessagePlace {
  readonly sentBy: number
  readonly nth: number
}

export type Action =
  /** A whole `message` may be of another run. Then the one that is most like it arrives. */
  | { readonly kind: 'deliver'; readonly message: Message | MessagePlace }
  | { readonly kind: 'ask'; readonly request: Request }
  /** The clock of this node alone runs until the node does something. So this is one step, even if the node counts ticks. */
  | { readonly kind: 'wait' }
  | { readonly kind: 'crash' }

export interface Step {
  readonly id: number
  readonly node: string
  readonly action: Action
  /** The node crashes after so many effects of this step, or else at its end. Null: it does not crash. */
  readonly crashAfter: number | null
}

/** Finds the message of a step among those sent to its node. */
export function findMessage(
  wanted: Message | MessagePlace,
  sent: readonly Message[],
  allowsCopies: boolean,
): Message | undefined {
  if ('nth' in wanted) return sent.filter(({ sentBy }) => sentBy === wanted.sentBy)[wanted.nth]
  const alike = sent.filter(
    ({ from, type, arrivals }) =>
      from === wanted.from && type === wanted.type && (allowsCopies || arrivals === 0),
  )
  const ofStep = alike.filter(({ sentBy }) => sentBy === wanted.sentBy)
  // If the step that sent it has been removed, the newest message of its kind stands in.
  return ofStep.find(({ json }) => json === wanted.json) ?? ofStep[0] ?? alike.at(-1)
}
