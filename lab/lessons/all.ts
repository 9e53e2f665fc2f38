import type { CommitLesson } from '../commit/lesson.ts'
import type { RaftLesson } from '../raft/lesson.ts'
import type { ReplicatedLesson } from '../replicated/types.ts'
import { allSayYes } from './all-say-yes.ts'
import { cutOffLeader } from './cut-off-leader.ts'
import { elect } from './elect.ts'
import { figure8 } from './figure-8.ts'
import { figure8Commit } from './figure-8-commit.ts'
import { freeCommit } from './free-commit.ts'
import { freeRaft } from './free-raft.ts'
import { inDoubt } from './in-doubt.ts'
import { loseNoSong } from './lose-no-song.ts'
import { oneNo } from './one-no.ts'
import { oneWrite } from './one-write.ts'
import { splitVote } from './split-vote.ts'
import { threeCoordinators } from './three-coordinators.ts'
import { throwAway } from './throw-away.ts'

/** The Raft lessons, in the order in which the page offers them. */
export const raftLessons: readonly RaftLesson[] = [
  elect,
  oneWrite,
  loseNoSong,
  splitVote,
  cutOffLeader,
  throwAway,
  figure8,
  figure8Commit,
]

/** The lessons about two-phase commit. They come after the Raft lessons. */
export const commitLessons: readonly CommitLesson[] = [allSayYes, oneNo, inDoubt]

/** The lessons that use both protocols together. They come next. */
export const replicatedLessons: readonly ReplicatedLesson[] = [threeCoordinators]

/** Free play comes last. It has no goal, and any rule can be switched off. */
export const freePlay = { raft: freeRaft, commit: freeCommit } as const
