import { CodedError, messageOf } from '../../../common/errors.ts'
import type { Logger } from '../../../common/process/logger.ts'
import { keptBytes } from '../kept-bytes.ts'
import type { LocalMember } from '../local-member.ts'
import type { ForwardResult } from '../peers/network.ts'
import type { Proposal, StateMachine } from '../state-machine.ts'
import type { DiskSpaceMonitor } from '../storage/disk-space-monitor.ts'
import { codedError, FORGOTTEN, SessionExpired } from './errors.ts'
import { Refused } from './pending-requests.ts'
import type { WriteTracer } from './write-tracer.ts'

export interface ProposerDependencies<Outcome> {
  readonly member: Pick<LocalMember<Outcome>, 'request' | 'isDisplaced' | 'refusal'> & {
    readonly leadership: Pick<LocalMember['leadership'], 'role'>
    readonly membership: Pick<LocalMember['membership'], 'clusterId' | 'allSupport'>
  }
  readonly machine: Pick<StateMachine<Outcome>, 'kinds' | 'check' | 'asRetry' | 'respond'>
  readonly diskSpace: Pick<DiskSpaceMonitor, 'admit'>
  readonly log: Pick<Logger, 'error'>
  readonly tracer?: Pick<WriteTracer, 'proposed'> | undefined
}

const NO_RESPONSE = new Uint8Array()

/** Puts the writes of clients into the log, if this node leads. */
export class Proposer<Outcome> {
  readonly #deps: ProposerDependencies<Outcome>

  constructor(deps: ProposerDependencies<Outcome>) {
    this.#deps = deps
  }

  /** Resolves with the encoded response when the state machine has applied the write. Rejects with Refused or CodedError. */
  async propose(write: Proposal): Promise<Uint8Array> {
    const { member, machine, diskSpace, tracer } = this.#deps
    const { membership, leadership } = member
    // No write is acknowledged before the cluster has an id. discover-cluster.ts relies on that.
    if (membership.clusterId() === '') throw new Refused('starting', null)
    const retry = write.triedFrom > 0 ? machine.asRetry?.(write.data, write.triedFrom) : undefined
    const chosen = retry ?? write
    const [command, data] = [chosen.command, keptBytes(chosen.data)]
    if (!Object.hasOwn(machine.kinds, command)) {
      throw new CodedError('INVALID_ARGUMENT', 'the command cannot be read')
    }
    const isLeader = leadership.role === 'leader'
    if (isLeader && member.isDisplaced) throw member.refusal()
    // Checks the kind of the write itself, even if a retry entry wraps it.
    if (isLeader && !membership.allSupport(write.command))
      throw new CodedError('UPGRADE_UNFINISHED')
    const run = () =>
      member.request((requestId) => {
        if (write.trace) tracer?.proposed(write.trace, requestId)
        return { kind: 'propose', requestId, command, data }
      })
    const { outcome } = await (isLeader ? diskSpace.admit(data.length, run) : run())
    // The entry is of one of the machine's kinds, so this is what `apply` has returned.
    return machine.respond(outcome as Outcome, write)
  }

  /** Takes a write that another node has forwarded. Never rejects. */
  async forwarded(write: Proposal): Promise<ForwardResult> {
    try {
      this.#deps.machine.check(write)
      return { code: '', detail: '', response: await this.propose(write) }
    } catch (error) {
      return { ...this.#refusal(write, error), response: NO_RESPONSE }
    }
  }

  #refusal({ method }: Proposal, error: unknown): Pick<ForwardResult, 'code' | 'detail'> {
    if (error instanceof SessionExpired) return { code: FORGOTTEN, detail: '' }
    if (error instanceof CodedError || error instanceof Refused) {
      const { code, detail = '' } = codedError(error, 'NOT_LEADER')
      return { code, detail }
    }
    this.#deps.log.error({ err: error }, `a forwarded ${method} failed: ${messageOf(error)}`)
    return { code: 'INTERNAL', detail: '' }
  }
}
