import election from '../../music-raft/raft/election.ts?raw'
import follower from '../../music-raft/raft/follower.ts?raw'
import leader from '../../music-raft/raft/leader.ts?raw'
import quorum from '../../music-raft/raft/quorum.ts?raw'
import recovery from '../../music-raft/raft/recovery.ts?raw'
import replication from '../../music-raft/raft/replication.ts?raw'
import role from '../../music-raft/raft/role.ts?raw'
import stepDown from '../../music-raft/raft/step-down.ts?raw'
import coordinator from '../../picture-2pc/protocol/coordinator.ts?raw'
import participant from '../../picture-2pc/protocol/participant.ts?raw'
import { excerpt } from '../run/excerpt.ts'
import type { CodeRef } from '../run/line.ts'

const SOURCES: Readonly<Record<string, string>> = {
  'music-raft/raft/election.ts': election,
  'music-raft/raft/follower.ts': follower,
  'music-raft/raft/leader.ts': leader,
  'music-raft/raft/step-down.ts': stepDown,
  'music-raft/raft/quorum.ts': quorum,
  'music-raft/raft/recovery.ts': recovery,
  'music-raft/raft/replication.ts': replication,
  'music-raft/raft/role.ts': role,
  'picture-2pc/protocol/coordinator.ts': coordinator,
  'picture-2pc/protocol/participant.ts': participant,
}

/** The source of the function that made a decision. */
export function sourceOf({ file, name }: CodeRef): string {
  return excerpt(SOURCES[file] ?? '', name)
}
