import assert from 'node:assert/strict'
import { openAsBlob } from 'node:fs'
import { join } from 'node:path'
import { type Recording, readRecording } from '../../../common/recording/format.ts'
import { RaftNode } from '../../../music-raft/raft/node.ts'
import { Coordinator } from '../../../picture-2pc/protocol/coordinator.ts'
import { Participant } from '../../../picture-2pc/protocol/participant.ts'
import { commitCourse } from '../../commit/course.ts'
import { recordedCommit } from '../../commit/recorded.ts'
import { raftCourse } from '../../raft/course.ts'
import { recordedRaft } from '../../raft/recorded.ts'
import type { Course } from '../../run/course.ts'
import type { Lesson } from '../../run/lesson.ts'
import { Lines } from '../../run/lines.ts'
import { Run } from '../../run/run.ts'
import type { Types } from '../../world/process.ts'

export const SAMPLES = join(import.meta.dirname, '../../../../samples')

export async function kept(name: string): Promise<Recording> {
  return readRecording((await openAsBlob(join(SAMPLES, name))).stream())
}

export const raft = raftCourse(RaftNode, {})
export const commit = commitCourse(
  { Coordinator, Participant },
  { Coordinator: {}, Participant: {} },
)

/** The lab opens this recording of music nodes. */
export function openRaft(recording: Recording) {
  const lesson = recordedRaft(recording)
  return new Run({ lesson, bug: null, actions: [] }, raft.protocol(lesson, null))
}

/** The lab opens this recording of picture nodes. */
export function openCommit(recording: Recording) {
  const lesson = recordedCommit(recording)
  return new Run({ lesson, bug: null, actions: [] }, commit.protocol(lesson, null))
}

/** The lines that say that a node broke a rule. Every verdict against the operands has “although”. */
function accusations<T extends Types>(
  course: Course<T, Lesson<T>>,
  run: Run<T>,
): readonly string[] {
  return new Lines(course, run)
    .all()
    .map(({ weight, text, why }) => `${weight}: ${text} ${why}`)
    .filter((line) => /^broken|although|guess/i.test(line))
}

/** Replays the whole recording. Fails if an invariant is violated, or if a line claims a broken rule. `why`: why the replay ends. */
export function repeated<R extends ReturnType<typeof openRaft> | ReturnType<typeof openCommit>>(
  run: R,
) {
  run.replayAll()
  const { recording } = run.world
  assert.deepEqual([...recording.violations, ...recording.assertions], [])
  const course = run.world.names.includes('c') ? commit : raft
  assert.deepEqual(
    accusations(course as unknown as Course<Types, Lesson<Types>>, run as unknown as Run<Types>),
    [],
  )
  return { recording: recording as R['world']['recording'], why: recording.real?.why ?? '' }
}

export const ALL = /^The recording ends here/
