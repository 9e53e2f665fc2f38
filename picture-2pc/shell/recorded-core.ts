import type { Recorder } from '../../common/recording/recorder.ts'
import { Coordinator } from '../protocol/coordinator.ts'
import type { CoordinatorOutput } from '../protocol/coordinator-io.ts'
import { Participant } from '../protocol/participant.ts'
import type { ParticipantOutput } from '../protocol/participant-io.ts'
import type { Core } from './effect-loop.ts'
import {
  type CoordinatorHeld,
  type CoordinatorStart,
  type ParticipantHeld,
  type ParticipantStart,
  summarizeOutputs,
} from './recorded.ts'
import { withStoredNames } from './stored-names.ts'

/** Builds the core of a coordinator. If there is a recorder, it gets everything that the core is given. */
export function coordinatorCore(
  recorder: Recorder | null,
  ...given: Required<ConstructorParameters<typeof Coordinator>>
): Coordinator {
  const [config, now, snapshot, records] = given
  const start: CoordinatorStart = { config, snapshot }
  recorder?.begin({ part: 'coordinator', now, start: withStoredNames(start) })
  for (const record of records)
    recorder?.held(() => withStoredNames({ record } satisfies CoordinatorHeld))
  return recorded(new Coordinator(...given), recorder)
}

/** Does the same for a participant. */
export function participantCore(
  recorder: Recorder | null,
  ...given: Required<ConstructorParameters<typeof Participant>>
): Participant {
  const [config, now, snapshot, records, pictures] = given
  const start: ParticipantStart = { config, snapshot }
  recorder?.begin({ part: 'participant', now, start: withStoredNames(start) })
  for (const [filename, picture] of pictures) {
    recorder?.held((): ParticipantHeld => ({ filename, picture }))
  }
  for (const record of records)
    recorder?.held(() => withStoredNames({ record } satisfies ParticipantHeld))
  return recorded(new Participant(...given), recorder)
}

function recorded<
  I extends object,
  O extends CoordinatorOutput | ParticipantOutput,
  C extends Core<I, O>,
>(core: C & Core<I, O>, recorder: Recorder | null): C {
  if (recorder === null) return core
  const step = core.step.bind(core)
  core.step = (input, now) => {
    const given = () => [withStoredNames(input)]
    try {
      const outputs = step(input, now)
      recorder.turn(now, given, () => summarizeOutputs(outputs))
      return outputs
    } catch (error) {
      recorder.crashed(now, given, error)
      throw error
    }
  }
  return core
}
