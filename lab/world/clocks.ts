import type { Part, Turn } from '../../common/recording/format.ts'
import type { ReplayTurn } from './process.ts'

/** Gives the keys of the messages of a turn. Sender and receiver derive the same key. */
interface MessageKeys {
  sent(part: Part, answer: Turn[3]): readonly string[]
  received(part: Part, input: unknown): ReplayTurn['received']
}

/** Milliseconds since 1970. */
export function timeOf({ wallTime, now }: Part, turn: Turn): number {
  return wallTime + turn[0] - now
}

/** Corrects the clock skew between the parts of a recording, as if their fastest messages had taken no time. */
export function correctClockSkew(parts: readonly Part[], keys: MessageKeys): readonly Part[] {
  const took = fastest(parts, keys)
  /** How far the clock of one part is ahead of that of another. Undefined if they have never exchanged a message. */
  const between = (from: number, to: number) => {
    const [there, back] = [took.get(`${from} ${to}`), took.get(`${to} ${from}`)]
    if (there !== undefined && back !== undefined) return (there - back) / 2
    return there ?? (back === undefined ? undefined : -back)
  }
  const ahead = new Map<number, number>()
  for (const first of parts.keys()) {
    // A part without messages has the clock of its node.
    const sibling = [...ahead].findLast(([index]) => parts[index]?.node === parts[first]?.node)
    if (!ahead.has(first)) ahead.set(first, sibling?.[1] ?? 0)
    for (const [from, known] of ahead) {
      for (const to of parts.keys()) {
        const more = ahead.has(to) ? undefined : between(from, to)
        if (more !== undefined) ahead.set(to, known + more)
      }
    }
  }
  return parts.map((part, at) => ({ ...part, wallTime: part.wallTime - (ahead.get(at) ?? 0) }))
}

/** How long the fastest message took from one part to another, by their clocks. The keys are the indexes of both. */
function fastest(parts: readonly Part[], keys: MessageKeys): ReadonlyMap<string, number> {
  // Null: the message was sent several times, and nobody knows which of them arrived.
  const sent = new Map<string, { readonly from: number; readonly at: number } | null>()
  for (const [from, part] of parts.entries()) {
    for (const turn of part.turns) {
      for (const name of keys.sent(part, turn[3])) {
        sent.set(name, sent.has(name) ? null : { from, at: timeOf(part, turn) })
      }
    }
  }
  const took = new Map<string, number>()
  for (const [to, part] of parts.entries()) {
    for (const turn of part.turns) {
      for (const { name } of turn[1].flatMap((input) => keys.received(part, input))) {
        const message = sent.get(name) ?? null
        if (message === null) continue
        const way = `${message.from} ${to}`
        const time = timeOf(part, turn) - message.at
        took.set(way, Math.min(time, took.get(way) ?? time))
      }
    }
  }
  return took
}
