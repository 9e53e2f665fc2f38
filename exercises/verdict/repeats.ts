// Minutes of heartbeats or retries would fill thousands of rows. So a step that only repeats an earlier one is counted.
import type { TraceEntry } from '../simulation/trace.ts'

/** Steps that differ only in fields or prints, as with a counter of tries, are drawn so many times. */
const MAX_VARIANTS = 4

export interface DrawnStep {
  readonly entry: TraceEntry
  readonly repeats: TraceEntry[]
  /** Some of the repeats differ in their fields or prints. */
  varies: boolean
}

/**
 * A step repeats another only if no node has changed its state or made a new call between. Before the liveness phase, only
 * a timer that fires again and again unheard does, and only in a run that reaches that phase.
 */
export function withRepeatsCounted(trace: readonly TraceEntry[]): readonly DrawnStep[] {
  const steps: DrawnStep[] = []
  const sinceNews = new Map<string, DrawnStep[]>()
  const knownCalls = new Set<string>()
  const hasLivenessPhase = trace.some(({ cause }) => cause.kind === 'notice')
  let isInLivenessPhase = false
  for (const entry of trace) {
    const { node, cause, calls, newState } = entry
    const callsBefore = knownCalls.size
    for (const call of calls) knownCalls.add(`${node} ${withoutKeys(call)}`)
    const isRoutine = cause.kind === 'timer' || cause.kind === 'message'
    const isNews = !isRoutine || newState !== null || knownCalls.size > callsBefore
    isInLivenessPhase ||= cause.kind === 'notice'
    const mayRepeat = isInLivenessPhase || (hasLivenessPhase && waitsOn(steps.at(-1)?.entry, entry))
    if (!mayRepeat || isNews || entry === trace.at(-1)) sinceNews.clear()

    const outline = outlineOf(entry)
    const variants = sinceNews.get(outline) ?? []
    const same = variants.find((step) => detailsOf(step.entry) === detailsOf(entry))
    const earlier = same ?? variants[MAX_VARIANTS - 1]
    if (earlier !== undefined) {
      earlier.repeats.push(entry)
      earlier.varies ||= same === undefined
      continue
    }
    const step = { entry, repeats: [], varies: false }
    steps.push(step)
    if (!isNews) sinceNews.set(outline, [...variants, step])
  }
  return steps
}

function waitsOn(before: TraceEntry | undefined, entry: TraceEntry): boolean {
  const isUnheardTimer = ({ cause, sent }: TraceEntry) =>
    cause.kind === 'timer' && sent.every(({ arrivals }) => arrivals === 0)
  return before?.node === entry.node && isUnheardTimer(before) && isUnheardTimer(entry)
}

/** A node that logs every retry changes another key each time, and still only repeats itself. */
function withoutKeys(call: string): string {
  return call.startsWith('persist(') ? 'persist()' : call
}

function outlineOf({ node, cause, calls, sent }: TraceEntry): string {
  const trigger = cause.kind === 'message' ? `${cause.message.from} ${cause.message.type}` : ''
  return `${node} ${trigger} ${calls.map(withoutKeys)} ${sent.map(({ to, type }) => `${to} ${type}`)}`
}

function detailsOf({ cause, timer, calls, prints }: TraceEntry): string {
  return `${cause.kind === 'message' ? cause.message.json : timer} ${calls} ${prints}`
}
