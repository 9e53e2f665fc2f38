// Turns a trace into the rows of a sequence diagram. The `time` of a row is the number of its step.
import type { Row, Tone } from '../../common/sequence/sequence.ts'
import type { Message } from '../simulation/step.ts'
import type { Cause, TraceEntry } from '../simulation/trace.ts'
import { withRepeatsCounted } from './repeats.ts'

const MAX_VALUE_LENGTH = 200
const MAX_CALLS = 12
const TONES: Partial<Record<Cause['kind'], Tone>> = { restart: 'fault', notice: 'main' }

export function rowsOf(trace: readonly TraceEntry[], { showsTimers = false }): Row[] {
  const rows: Row[] = []
  const sentIn = new Map<Message, number>()
  // A run that reaches its liveness phase fails because of what did not arrive.
  const showsLosses = trace.some(({ cause }) => cause.kind === 'notice')
  for (const [place, { entry, repeats, varies }] of withRepeatsCounted(trace).entries()) {
    const { node, cause, sent } = entry
    const step = { time: place + 1, count: repeats.length + 1 }
    const similar = varies ? ['or similar'] : []
    if (cause.kind === 'message') {
      const origin = sentIn.get(cause.message)
      const remarks = cause.isCopy ? ['a copy'] : []
      if (cause.isCopy || origin !== step.time - 1) remarks.push(`sent in step ${origin}`)
      rows.push({ ...arrowOf(cause.message, [...remarks, ...similar]), known: 'both', ...step })
    }
    const words = wordsOf(entry)
    if (showsTimers) words.push(...entry.timersSet.map((name) => `sets timer ${name}`))
    if (words.length > 0) {
      const text = [...words, ...similar].join('; ')
      rows.push({ kind: 'note', lane: node, text, tone: TONES[cause.kind] ?? 'plain', ...step })
    }
    for (const message of showsLosses ? sent : []) {
      if (!message.isLost || message.arrivals > 0) continue
      rows.push({ ...arrowOf(message, []), tone: 'fault', known: 'lost', ...step })
    }
    for (const each of [entry, ...repeats]) {
      for (const message of each.sent) sentIn.set(message, step.time)
    }
  }
  return rows
}

function arrowOf({ from, to, type, json }: Message, remarks: readonly string[]) {
  const values = Object.entries(JSON.parse(json))
    .filter(([key]) => key !== 'type')
    .map(([key, value]) => `${key} ${brief(JSON.stringify(value))}`)
  const aside = remarks.length === 0 ? '' : ` (${remarks.join(', ')})`
  const fields = (values.join(', ') + aside).trim()
  const isReply = /reply|response|(?<!b)ack/i.test(type)
  return { kind: 'arrow', from, to, name: type, fields, isReply, tone: 'plain' } as const
}

function wordsOf(entry: TraceEntry): string[] {
  const calls = [...new Set(entry.calls)]
  if (calls.length > MAX_CALLS) calls.splice(1, calls.length - MAX_CALLS + 1, '…')
  const prints = entry.prints.map((line) => `“${shortened(line)}”`)
  const state = entry.newState === null ? null : `now ${entry.newState}`
  return [causeOf(entry), ...prints, ...calls, state].filter((word) => word !== null)
}

function causeOf({ cause, timer }: TraceEntry): string | null {
  switch (cause.kind) {
    case 'start':
      return 'starts'
    case 'restart': {
      const when = cause.missedCall === null ? '' : ` just before ${cause.missedCall}`
      const disk = cause.disk === 'null' ? 'an empty disk' : brief(cause.disk)
      return `crashes${when}, and restarts from ${disk}`
    }
    case 'request':
      return `a client asks for ${cause.request.name}`
    case 'timer':
      return `timer ${timer}`
    case 'notice':
      return cause.text
    case 'message':
      return null
  }
}

function brief(json: string): string {
  return shortened(
    json.replace(/"([^"]*)"/g, (quoted, text) => text || quoted).replaceAll(',', ', '),
  )
}

function shortened(text: string): string {
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text
}
