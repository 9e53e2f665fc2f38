import { drivers } from './drivers.ts'
import { halfFailures2pc } from './half-failures-2pc.ts'
import { halfFailuresRaft } from './half-failures-raft.ts'
import type { Mutation } from './mutation.ts'
import { ownBugs } from './own-bugs.ts'
import { raftElections } from './raft-elections.ts'
import { raftMembersReadsSnapshots } from './raft-members-reads-snapshots.ts'
import { raftReplication } from './raft-replication.ts'
import { server } from './server.ts'
import { storage } from './storage.ts'
import { twoPhaseCommit } from './two-phase-commit.ts'

/** All known bugs that can be put into the code, each with the test that must find it. */
export const mutations: readonly Mutation[] = [
  ...raftElections,
  ...raftReplication,
  ...raftMembersReadsSnapshots,
  ...storage,
  ...server,
  ...twoPhaseCommit,
  ...drivers,
  ...halfFailures2pc,
  ...halfFailuresRaft,
  ...ownBugs,
]
