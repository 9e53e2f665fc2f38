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

/** A step repeats another only in the liveness phase, and only if no node has changed its state or made a new call between. */
export function withRepeatsCounted(trace: readonly TraceEntry[]): readonly DrawnStep[] {
  const steps: DrawnStep[] = []
  const sinceNews = new Map<string, DrawnStep[]>()
  const knownCalls = new Set<string>()
  let isInLivenessPhase = false
  for (const entry of trace) {
    const { node, cause, calls, newState } = entry
    const callsBefore = knownCalls.size
    for (const call of calls) knownCalls.add(`${node} ${withoutKeys(call)}`)
    const isRoutine = cause.kind === 'timer' || cause.kind === 'message'
    const isNews = !isRoutine || newState !== null || knownCalls.size > callsBefore
    isInLivenessPhase ||= cause.kind === 'notice'
    if (!isInLivenessPhase || isNews || entry === trace.at(-1)) sinceNews.clear()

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
