import {
  type Part,
  type Recording,
  RecordingError,
  type Turn,
} from '../../common/recording/format.ts'
import type { CoordinatorInput } from '../../picture-2pc/protocol/coordinator-io.ts'
import type { ParticipantInput } from '../../picture-2pc/protocol/participant-io.ts'
import type {
  CoordinatorHeld,
  CoordinatorStart,
  ParticipantHeld,
  ParticipantStart,
} from '../../picture-2pc/shell/recorded.ts'
import { withCoreNames } from '../../picture-2pc/shell/stored-names.ts'
import { recordedWords } from '../run/recorded-words.ts'
import { correctClockSkew } from '../world/clocks.ts'
import type { Name } from '../world/process.ts'
import { type Absence, withStops } from '../world/stops.ts'
import { Trace } from '../world/trace.ts'
import { COORDINATOR } from './coordinator-driver.ts'
import type { CoordinatorTrace } from './coordinator-process.ts'
import type { CommitLesson } from './lesson.ts'
import { receivedBy, sentWith } from './message-keys.ts'
import type { ParticipantTrace } from './participant-process.ts'

type CoordinatorPart = Part<CoordinatorStart, CoordinatorHeld, CoordinatorInput>
type ParticipantPart = Part<ParticipantStart, ParticipantHeld, ParticipantInput>

/** The lab has room for so many participants. */
const MAX_PARTICIPANTS = 3

/** Replays a real cluster. The viewer can branch off at any moment. */
export function recordedCommit(stored: Recording): CommitLesson {
  const recording = { ...stored, parts: stored.parts.map(decoded) }
  const names = namesOf(recording)
  const inStep = correctClockSkew(
    recording.parts.map((part) => renamed(part, names)),
    {
      sent: (_part, answer) => sentWith(answer),
      received: (part, input) =>
        receivedBy(idOf(part), input as CoordinatorInput | ParticipantInput),
    },
  )
  const parts = withStops(inStep, recording.savedAt, absenceIn)
  return {
    ...recordedWords(recording),
    pictures: [],
    recording: { ...recording, parts },
    seed: 1,
    begin: 0,
    steps: [],
    learned: '',
  }
}

/** One object at a time, because a whole part can be longer than a string may be. */
function decoded(part: Part): Part {
  const { start, held, turns } = part
  return {
    ...part,
    start: withCoreNames(start),
    held: held.map(withCoreNames),
    turns: turns.map((turn) => asTaken(withCoreNames<Turn>(turn))),
  }
}

/**
 * A recording may show that a core took the answer "commit" from an incarnation that it had not accepted. This core does
 * so only if the answer names no incarnation.
 */
function asTaken(turn: Turn): Turn {
  const [now, inputs, numbers, outputs] = turn as Turn<CoordinatorInput | ParticipantInput>
  const last = inputs.at(-1)
  if (last?.kind !== 'answered' || !outputs.includes('force commit')) return turn
  return [now, [...inputs.slice(0, -1), { ...last, by: null }], numbers, outputs]
}

/** An idle participant records nothing, so only a refused connection proves that it has ended. */
function absenceIn(any: unknown): Absence | null {
  const input = any as CoordinatorInput | ParticipantInput
  if (input.kind !== 'connection' || input.trouble === '') return null
  return { node: input.from, isProof: input.trouble.includes('ECONNREFUSED') }
}

/** The names that the nodes have in the lab. */
function namesOf({ parts }: Recording): ReadonlyMap<string, Name> {
  const names = new Map<string, Name>()
  const participants = new Set<string>()
  for (const part of parts) {
    if (part.part === 'coordinator') {
      const { config } = (part as CoordinatorPart).start
      names.set(config.id, COORDINATOR)
      for (const name of config.participants) participants.add(name)
    } else {
      const { config } = (part as ParticipantPart).start
      for (const name of [config.id, ...config.peers]) participants.add(name)
      if (config.coordinators.length === 1) names.set(config.coordinators[0] ?? '', COORDINATOR)
    }
  }
  if (participants.size > MAX_PARTICIPANTS) {
    throw new RecordingError(`The lab shows at most ${MAX_PARTICIPANTS} nodes with pictures.`)
  }
  for (const [index, name] of [...participants].sort().entries()) names.set(name, `n${index + 1}`)
  return names
}

/** Node names stand alone, or at the end of an output of a core, as in `Hello to grpc-node1`. */
function renamed<Value>(value: Value, names: ReadonlyMap<string, Name>): Value {
  const other = (each: unknown): unknown => {
    if (typeof each === 'string') {
      return names.get(each) ?? each.replace(/(?<= to )\S+$/, (name) => names.get(name) ?? name)
    }
    if (Array.isArray(each)) return each.map(other)
    if (typeof each !== 'object' || each === null) return each
    return Object.fromEntries(Object.entries(each).map(([key, inner]) => [key, other(inner)]))
  }
  return other(value) as Value
}

export interface CommitTraces {
  readonly coordinator: CoordinatorTrace
  readonly participants: ReadonlyMap<Name, ParticipantTrace>
}

/** The trace of each node of a recording. */
export function tracesOf({ parts }: Recording, participants: readonly Name[]): CommitTraces {
  const partsOf = (name: Name) => parts.filter((part) => idOf(part) === name)
  return {
    coordinator: new Trace(partsOf(COORDINATOR) as CoordinatorPart[], (input) =>
      receivedBy(COORDINATOR, input),
    ),
    participants: new Map(
      participants.map((name) => [
        name,
        new Trace(partsOf(name) as ParticipantPart[], (input) => receivedBy(name, input)),
      ]),
    ),
  }
}

function idOf({ start }: Part): Name {
  return (start as CoordinatorStart | ParticipantStart).config.id
}
