import type { Clock } from '../../../common/clock.ts'
import type { Recorder } from '../../../common/recording/recorder.ts'
import { RaftNode } from '../../raft/node.ts'
import type { Options, RequiredOptions, RestartState } from '../../raft/options.ts'
import type { Input } from '../../raft/ready.ts'
import {
  type DetailsOf,
  type RaftStart,
  summarizeReady,
  type TextOf,
  toRecordedEntry,
  toRecordedInput,
} from './recorded.ts'

/** What the recording of a node needs. */
export interface Recording {
  readonly recorder: Recorder
  readonly textOf: TextOf
  readonly detailsOf: DetailsOf
}

/** Builds a core that records every input, and every time that its outputs are collected. */
export function recordedCore(
  { recorder, textOf, detailsOf }: Recording,
  { tickMs, clock }: { readonly tickMs: number; readonly clock: Clock },
  { random, encodeEntry, ...options }: Pick<Options, RequiredOptions> & Partial<Options>,
  { entries, ...restart }: RestartState,
): RaftNode {
  const start: RaftStart = { tickMs, options, restart }
  recorder.begin({ part: 'raft', now: clock.now(), start })
  for (const entry of entries) recorder.held(() => toRecordedEntry(entry, textOf))
  const core = new RaftNode(
    {
      ...options,
      random: () => recorder.number(random()),
      encodeEntry: (entry) => {
        const encoded = encodeEntry(entry)
        recorder.number(encoded.length)
        return encoded
      },
    },
    { entries, ...restart },
  )
  const { step, ready } = RaftNode.prototype
  let inputs: Input[] = []
  const given = () => inputs.map((input) => toRecordedInput(input, textOf, detailsOf))
  const now = () => Math.round(clock.now())
  const watched = <T>(work: () => T): T => {
    try {
      return work()
    } catch (error) {
      recorder.crashed(now(), given, error)
      throw error
    }
  }
  core.step = (input) => {
    inputs.push(input)
    watched(() => step.call(core, input))
  }
  core.ready = () => {
    const answer = watched(() => ready.call(core))
    recorder.turn(now(), given, () => summarizeReady(answer))
    inputs = []
    return answer
  }
  return core
}
