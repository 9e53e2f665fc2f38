import type { Alternative, Finding, Step } from '../../common/operator/maintenance.ts'
import { type NodeDescription, namesOf } from './description.ts'

export const WAIT: Step = { do: 'wait' }

export function fault(
  code: string,
  nodes: readonly NodeDescription[],
  text: string,
  next: readonly Step[],
  alternatives: readonly Alternative[] = [],
): Finding {
  return { severity: 'fault', code, nodes: namesOf(nodes), text, next, alternatives }
}

export function note(...parts: Parameters<typeof fault>): Finding {
  return { ...fault(...parts), severity: 'note' }
}

export function manual(text: string): Step {
  return { do: 'manual', text }
}

export function startOf(nodes: readonly NodeDescription[]): Step {
  return { do: 'start', nodes: namesOf(nodes) }
}

export function inspectOf({ name }: NodeDescription): Step {
  return { do: 'inspect', node: name }
}

/** The steps for a fault that one look cannot tell from a start or an election. */
export function ifItLasts(text: string): readonly Step[] {
  return [manual(text), WAIT]
}

/** Whether the steps come from `ifItLasts`. Such a finding is reported only if it stays for a while. */
export function mayPass({ next }: Finding): boolean {
  return next[0]?.do === 'manual' && next[1] === WAIT
}

/** Such a finding may stop a running node. That is safe only after the disks were verified. */
export function advisesRepair({ next, alternatives = [] }: Finding): boolean {
  return next.concat(...alternatives.map(({ steps }) => steps)).some((it) => it.do === 'repair')
}
