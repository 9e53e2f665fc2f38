import { type Clock, sleep } from '../../../common/clock.ts'
import type { Member } from '../../raft/messages.ts'
import type { MembershipChange } from '../../raft/ready.ts'
import type { ReplicatedNode } from '../../shell/assembly.ts'
import { confirmConfiguration } from '../../shell/membership/add-and-remove.ts'
import { Refused } from '../../shell/requests/pending-requests.ts'
import { TIMEOUT_MS } from '../calls/call-queue.ts'
import { RaftError } from '../error.ts'
import { explain, mayHaveEffect } from '../explain.ts'

/** A new member has this long to get the state. */
const CATCH_UP_MS = 60_000
const RETRY_MS = 100

/** Transient refusals, which are worth a retry. */
const TEMPORARY: readonly Refused['reason'][] = [
  'changePending',
  'noOwnTermCommit',
  'notCaughtUp',
  'transferring',
]
/** The refusal which says that a change has been made before. */
const MADE: Readonly<Record<string, Refused['reason']>> = {
  addLearner: 'alreadyMember',
  promote: 'notLearner',
  remove: 'unknownServer',
}

/** The node first receives the log without a vote, so that it does not hold up the others (§4.2.1). */
export async function addMember(
  node: ReplicatedNode,
  clock: Clock,
  id: number,
  address: string,
): Promise<void> {
  await refuseConflict(node, () => conflictsOf(node, id, address))
  await change(node, clock, { kind: 'addLearner', member: { id, address } }, TIMEOUT_MS)
  // Another call may have added this id meanwhile, with another address. Only then has this call had no effect.
  await refuseConflict(node, () => conflictsOf(node, id, address).filter((it) => it.id === id))
  try {
    await change(node, clock, { kind: 'promote', id }, CATCH_UP_MS)
  } catch (cause) {
    const message = `Node ${id} is a member, but may have no vote yet. Add it again, or remove it. ${explain(cause)}`
    throw new RaftError('OUTCOME_UNKNOWN', message, { cause })
  }
}

async function refuseConflict(node: ReplicatedNode, find: () => readonly Member[]): Promise<void> {
  if (find().length === 0) return
  await confirmConfiguration(node.member).catch((error: unknown) => {
    throw failure(error)
  })
  const [other] = find()
  if (other === undefined) return
  const message = `Node ${other.id} is a member at ${node.member.membership.addressOf(other)} already.`
  throw new RaftError('NO_EFFECT', message)
}

/** The members that have this id at another address, or this address with another id, as this node knows them. */
function conflictsOf(node: ReplicatedNode, id: number, address: string): readonly Member[] {
  // A member that has moved has one address in the log, and another in `peers`.
  const { membership } = node.member
  return node.status().members.filter((it) => {
    const isThere = membership.addressOf(it) === address
    return it.id === id ? !isThere && it.address !== address : isThere
  })
}

export function removeMember(node: ReplicatedNode, clock: Clock, id: number): Promise<void> {
  return change(node, clock, { kind: 'remove', id }, TIMEOUT_MS)
}

async function change(
  node: ReplicatedNode,
  clock: Clock,
  wanted: MembershipChange,
  timeoutMs: number,
): Promise<void> {
  const until = clock.now() + timeoutMs
  for (;;) {
    try {
      await node.changeMembers(wanted)
      return
    } catch (error) {
      const reason = error instanceof Refused ? error.reason : null
      if (reason !== null && reason === MADE[wanted.kind]) return
      const mayEnd = reason !== null && TEMPORARY.includes(reason)
      if (!mayEnd || clock.now() >= until) throw failure(error)
    }
    await sleep(clock, RETRY_MS)
  }
}

function failure(cause: unknown): RaftError {
  if (mayHaveEffect(cause)) {
    const message = 'The change of the members was not confirmed. It is safe to ask for it again.'
    return new RaftError('OUTCOME_UNKNOWN', message, { cause })
  }
  const leader = cause instanceof Refused && cause.reason === 'notLeader' ? cause.leaderHint : null
  const why =
    leader === null ? explain(cause) : `only the leader can change them, which is node ${leader}`
  return new RaftError('NO_EFFECT', `The members were not changed: ${why}`, { cause })
}
