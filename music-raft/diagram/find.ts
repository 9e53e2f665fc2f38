import type { Found, Kept, Subject } from '../../common/sequence/trace.ts'
import type { RaftTraceEvent } from './events.ts'
import { findElection } from './find-election.ts'
import { findWrite } from './find-write.ts'

export function findRaftTrace(
  kept: Kept<RaftTraceEvent>,
  subject: Subject,
  which: string,
): Found<RaftTraceEvent> {
  return subject === 'election' ? findElection(kept, which) : findWrite(kept, which)
}
