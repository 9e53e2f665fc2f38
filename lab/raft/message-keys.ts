import type { Part, Recording } from '../../common/recording/format.ts'
import type { Message, NodeId } from '../../music-raft/raft/messages.ts'
import type { RecordedInput } from '../../music-raft/shell/recording/recorded.ts'
import type { ReplayTurn } from '../world/process.ts'
import { Trace } from '../world/trace.ts'
import { nameOf, type RaftPart, type RaftTrace } from './raft-process.ts'

/** The trace of one node of a recording. */
export function traceOf({ parts }: Recording, id: NodeId): RaftTrace {
  const own = (parts as readonly RaftPart[]).filter(({ start }) => start.options.id === id)
  return new Trace(own, (input) => received(null, input))
}

/** A key for a message that its sender and its receiver both derive. */
export function messageKey({ from, to, type, sequence }: Omit<Message, 'entries'>): string {
  return `${from} ${to} ${type} ${sequence}`
}

/** The keys of the messages that a node sent, from its recorded outputs. */
export function sentWith({ start }: Part, answer: readonly string[]): readonly string[] {
  const { id } = (start as RaftPart['start']).options
  return answer.flatMap((word) => {
    const [, type = '', sequence = '', to = ''] = /^(\w+) (\d+) to (\d+)$/.exec(word) ?? []
    return to === '' ? [] : `${id} ${to} ${type} ${sequence}`
  })
}

export function received(_part: unknown, input: unknown): ReplayTurn['received'] {
  const { kind, message } = input as Extract<RecordedInput, { kind: 'receive' }>
  // The shell makes some messages itself. They have the number 0.
  if (kind !== 'receive' || message.sequence === 0) return []
  return [{ name: messageKey(message), from: nameOf(message.from) }]
}
