import type { Input } from '../../music-raft/raft/ready.ts'
import type { Facts } from '../../music-raft/shell/health/facts.ts'
import { handOver } from '../../music-raft/shell/health/hand-over.ts'

/** A recording may show a hand-over and lack its input. Then that is inferred from the `outputs` of the turn. */
export function recordedHandOver(
  facts: Facts,
  savingTicks: number,
  outputs: readonly string[],
): Input[] {
  const { id, peers, configuration } = facts.raft
  const to = outputs.find((output) => output.startsWith('TimeoutNow'))?.split(' to ')[1]
  const isDisk = savingTicks >= facts.timing.electionTimeoutMaxTicks
  const hasLeft = outputs.includes('roleChanged') && (peers.length === 0 ? isDisk : to)
  if (!hasLeft || !configuration.voters.some((voter) => voter.id === id)) return []
  const isUnheard = peers.some(({ unheardTicks }) => unheardTicks > facts.uncommittedTicks)
  const reason = isDisk ? 'diskStalled' : isUnheard ? 'unreachable' : 'commitStalled'
  return [{ kind: 'prefer', successors: [Number(to)] }, handOver(reason, facts)]
}
