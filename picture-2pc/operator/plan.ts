import { NOTHING, type ReplacementSummary } from '../../common/operator/guard.ts'
import type { Step } from '../../common/operator/maintenance.ts'
import { type Assessed, type Assessment, livesOnMemory, outrankedIn } from './assessment.ts'
import { summarizeContent, summarizeLog } from './data-summary.ts'
import { planCoordinator } from './plan-coordinator.ts'
import { planParticipant } from './plan-participant.ts'
import { type Plan, refusal, repair, type Work } from './plan-parts.ts'

/** What `repair NODE --from FROM` does in this situation. */
export function planRepair(cluster: Assessment, name: string, from: string | null): Plan {
  const participant = cluster.participants.find((each) => each.name === name)
  const node = participant ?? cluster.coordinator
  const sentence = `The disk of ${name} ${node.defect?.why}.`
  const obstacle = obstacleOf(node)
  if (obstacle !== null) return refusal(obstacle.code, obstacle.text, [obstacle.step])
  const outranked = outrankedIn(cluster)
  if (outranked.includes(node)) {
    const text = `${name} needs no repair: its disk holds more than its memory, and a restart reads it.`
    return refusal('disk-not-read', text, [
      { do: 'restart', nodes: outranked.map((it) => it.name) },
    ])
  }
  if (node.disk?.condition === 'resumable') {
    const actions = [`${sentence} Its new content is complete, and is moved into place.`]
    return repair(node, { do: 'finish' }, actions, [])
  }
  return participant === undefined
    ? planCoordinator(cluster, from)
    : planParticipant(cluster, participant, from)
}

/** What a node will hold after this work. Null: its content is not replaced. */
export function replacementAfter(
  { coordinator, sources }: Assessment,
  work: Work,
  withoutFile = 0,
): ReplacementSummary | null {
  if (work.do === 'new-log') return { ...NOTHING, text: 'a new log' }
  if (work.do === 'continue-log') {
    return coordinator.log && { ...summarizeLog(coordinator.log), isMemory: true }
  }
  if (work.do !== 'copy') return null
  const source = sources.find(({ name }) => name === work.source)
  if (source === undefined) return NOTHING
  const isMemory = livesOnMemory(source) || source.disk?.condition === 'saved'
  return { ...summarizeContent(source.content, { inDoubt: true, withoutFile }), isMemory }
}

/** Why the node can neither start nor be repaired. Null: nothing is in the way. */
export function obstacleOf({ name, directory, disk, defect, isStalled }: Assessed): {
  readonly code: string
  readonly text: string
  readonly step: Step
} | null {
  const manual = (text: string): Step => ({ do: 'manual', text })
  if (isStalled) {
    const step = manual(`Look at the disk of ${name}. The node goes on when its disk does.`)
    return {
      code: 'node-not-answering',
      text: `${name} runs, but its disk finishes no work.`,
      step,
    }
  }
  if (disk?.isWritable === false) {
    const step = manual(`Make ${directory ?? `the data directory of ${name}`} writable.`)
    return { code: 'disk-unusable', text: `The disk of ${name} cannot be written.`, step }
  }
  if (defect === null) return null
  const found = { code: defect.code, text: `The disk of ${name} ${defect.why}.` }
  if (disk?.condition === 'restoring') return { ...found, step: { do: 'restore' } }
  if (disk?.condition !== 'unusable') return null
  return { ...found, step: manual(`Do what this says about ${name}.`) }
}
