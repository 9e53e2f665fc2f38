import type { Finding, Step } from '../../common/operator/maintenance.ts'
import { SIXTH } from '../../common/sixth-node.ts'
import { type Assessment, isBehind, isExpected, takesPart } from './assessment.ts'
import type { NodeDescription } from './description.ts'
import { manual, note } from './findings.ts'
import { removeStep } from './plan.ts'

/** People delete the container of the sixth node, and forget that it is still a member. */
export function withRemovalOfSixth(state: Assessment, finding: Finding): Finding {
  const node = state.nodes.find(({ id, name }) => id === SIXTH.id && finding.nodes.includes(name))
  const isDown = node?.status === null && !node.isLocal && !takesPart(state, node)
  if (!isDown || !state.cluster?.isServing) return finding
  const removal = { when: `Only if ${node.name} is gone for good`, steps: [removeStep(node.id)] }
  return { ...finding, alternatives: [...(finding.alternatives ?? []), removal] }
}

/** From a container, a stopped sixth node looks like none. The step has no command, because that would create the node. */
export function sixthFirst(nodes: readonly NodeDescription[]): Step[] {
  const isSeen = nodes.some(({ id, disk }) => id === SIXTH.id && disk.kind !== 'unseen')
  if (isSeen || nodes.every(({ isLocal }) => isLocal)) return []
  const text = `Have you added ${SIXTH.name}? Then it may hold the music. Start ${SIXTH.name} first, and run doctor again (docs/DISKS.md). Otherwise go on.`
  return [manual(text)]
}

/** `down --volumes` without its profile spares the sixth node. Five lost disks look the same, so only the user knows. */
export function leftoverSixth({ nodes, clusters }: Assessment): Finding[] {
  const sixth = clusters.flatMap(({ holders }) => holders).find(({ id }) => id === SIXTH.id)
  const serving = clusters.find((it) => it.isServing && !isExpected(it, SIXTH.id))
  if (!sixth?.status || !sixth.facts.hasWrites || serving === undefined) return []
  const others = serving.holders.filter((node) => node !== sixth)
  const { clusterId, voters, predecessors } = sixth.facts
  const isAfterRecovery =
    voters.length === 1 ||
    predecessors.includes(serving.id) ||
    others.some(({ facts }) => facts.predecessors.length > 0)
  // The id alone does not show a removal: two restores of one backup give the same one.
  const isRemoved =
    clusterId === serving.id &&
    (sixth.status.noMember || !voters.includes(sixth.id)) &&
    others.some((node) => !isBehind(node, sixth))
  if (others.length < nodes.length - 1 || isAfterRecovery || isRemoved) return []
  const text = `The other nodes serve without ${sixth.name}, which may hold songs that they lack.`
  // Only an alternative, so that the first advised command stays that of the first fault.
  const when = 'If you have deleted or restored their data on purpose, do this instead'
  const steps: Step[] = [
    { do: 'stop', nodes: [sixth.name] },
    manual('Then delete its data: "A leftover node 6" in docs/DISKS.md.'),
  ]
  const keep = manual('If that is an accident, mend the faults below.')
  return [note('leftover-node', [sixth], text, [keep], [{ when, steps }])]
}
