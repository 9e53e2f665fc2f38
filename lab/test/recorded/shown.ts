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
import { Run } from '../../run/run.ts'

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

/** Replays the whole recording. Fails if an invariant is violated. `why`: why the replay ends. */
export function repeated<R extends ReturnType<typeof openRaft> | ReturnType<typeof openCommit>>(
  run: R,
) {
  run.replayAll()
  const { recording } = run.world
  assert.deepEqual([...recording.violations, ...recording.assertions], [])
  return { recording: recording as R['world']['recording'], why: recording.real?.why ?? '' }
}

export const ALL = /^The recording ends here/
