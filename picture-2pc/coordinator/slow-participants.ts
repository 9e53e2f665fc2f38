import type { Clock } from '../../common/clock.ts'
import { listText } from '../../common/list-text.ts'
import type { Logger } from '../../common/process/logger.ts'
import type { NodeName } from '../protocol/messages.ts'

/** A participant counts as too slow when it has done nothing in time for this long. A shorter pause is no fault. */
const TOO_SLOW_AFTER_MS = 10_000
const BETWEEN_PROBES_MS = 1000

export interface SlowParticipantsDependencies {
  readonly clock: Pick<Clock, 'now' | 'after'>
  readonly log: Logger
  /** Milliseconds. */
  readonly voteTimeout: number
  /** Asks a participant for what a vote takes: a round trip and a forced write. Settles within a deadline. */
  probe(name: NodeName): Promise<unknown>
}

interface Suspect {
  isTooSlow: boolean
  cancelVerdict(): void
  cancelProbe(): void
}

/**
 * A failure detector for participants that are connected, but whose votes come too late. One that misses a vote is
 * suspected until it votes yes in time. It is also probed meanwhile, because a coordinator that is not ready may get no
 * more transactions. Nobody else is probed.
 */
export class SlowParticipants {
  readonly #deps: SlowParticipantsDependencies
  readonly #suspects = new Map<NodeName, Suspect>()

  constructor(deps: SlowParticipantsDependencies) {
    this.#deps = deps
  }

  /** Those with which no transaction can commit. */
  get tooSlow(): readonly NodeName[] {
    return [...this.#suspects].filter(([, { isTooSlow }]) => isTooSlow).map(([name]) => name)
  }

  isSuspected(name: NodeName): boolean {
    return this.#suspects.has(name)
  }

  /** It has missed the vote timeout. */
  suspect(name: NodeName): void {
    if (this.#suspects.has(name)) return
    const { clock, log, voteTimeout } = this.#deps
    const suspect: Suspect = {
      isTooSlow: false,
      cancelProbe: () => undefined,
      cancelVerdict: clock.after(TOO_SLOW_AFTER_MS, () => {
        suspect.isTooSlow = true
        log.error({ peer: name }, tooSlowToVote([name], voteTimeout))
      }),
    }
    this.#suspects.set(name, suspect)
    this.#probeLater(name, suspect)
  }

  /** It has done a forced write in time. */
  wasInTime(name: NodeName): void {
    if (this.#suspects.get(name)?.isTooSlow === true) {
      this.#deps.log.info({ peer: name }, `${name} answers in time again`)
    }
    this.forget(name)
  }

  /** What was seen of it no longer counts, because its connection has ended. */
  forget(name: NodeName): void {
    const suspect = this.#suspects.get(name)
    suspect?.cancelVerdict()
    suspect?.cancelProbe()
    this.#suspects.delete(name)
  }

  stop(): void {
    for (const name of [...this.#suspects.keys()]) this.forget(name)
  }

  #probeLater(name: NodeName, suspect: Suspect): void {
    const probe = () => void this.#probe(name, suspect)
    suspect.cancelProbe = this.#deps.clock.after(BETWEEN_PROBES_MS, probe)
  }

  async #probe(name: NodeName, suspect: Suspect): Promise<void> {
    const { clock, probe, voteTimeout } = this.#deps
    const began = clock.now()
    const isInTime = await probe(name).then(
      () => clock.now() - began <= voteTimeout,
      () => false,
    )
    if (this.#suspects.get(name) !== suspect) return
    if (isInTime) this.wasInTime(name)
    else this.#probeLater(name, suspect)
  }
}

/** Who was too slow, and which setting helps. */
export function tooSlowToVote(names: readonly NodeName[], voteTimeout: number): string {
  return `${listText(names)} did not vote within ${voteTimeout} ms. Check the disk and the network there, or raise VOTE_TIMEOUT_MS.`
}

/** The participants that are connected and in time, then the suspected ones, then the others. */
export function workingFirst(
  connected: readonly (readonly [NodeName, boolean])[],
  slow: Pick<SlowParticipants, 'isSuspected'>,
): readonly NodeName[] {
  const rank = ([name, isConnected]: readonly [NodeName, boolean]) =>
    isConnected ? Number(slow.isSuspected(name)) : 2
  return connected.toSorted((one, other) => rank(one) - rank(other)).map(([name]) => name)
}
