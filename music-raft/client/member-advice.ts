import type { StatusReply__Output } from '../../protos/types/admin/StatusReply.ts'

/** What the leader knows. `knownDisks` also has the nodes that answered before its term. */
type Leader = Pick<StatusReply__Output, 'members' | 'knownDisks'>

/** A node that somebody wants to add or promote. */
export interface WantedMember {
  readonly id: number
  /** null: whichever the cluster has stored. */
  readonly address: string | null
  readonly voter: boolean
}

/**
 * What to do after the leader has refused a member. '': its address is not the reason. A removal is advised only for a
 * learner that has never answered, because any other member may be another node with the same id. `program` is how people
 * call the client.
 */
export function memberAdvice(
  { members, knownDisks }: Leader,
  { id, address, voter }: WantedMember,
  program: string,
): string {
  const member = members.find((each) => each.id === id)
  if (member === undefined) return ''
  const stored = `Node ${id} is a ${member.voter ? 'voter' : 'learner'} with the address ${member.address}`
  const isSame = address === null || address === member.address
  const hasAnswered = member.lastContactMs >= 0 || knownDisks.some((each) => each.id === id)
  if (member.voter || hasAnswered) {
    if (isSame) return ''
    const promote =
      voter && !member.voter
        ? ` When it runs there, this lets it vote: ${program} member promote ${id}`
        : ''
    return `${stored}. Another node needs another id; docs/DISKS.md says how to change an address.${promote}`
  }
  const remove = `${program} member remove ${id}`
  const next = isSame
    ? `Start it there. If the address is wrong: ${remove}`
    : `To correct the address: ${remove} && ${program} member add ${id} ${address}${voter ? ' --voter' : ''}`
  return `${stored}, and has never answered. ${next}`
}
