import {
  brokenRaftNode,
  brokenCoordinator as Coordinators,
  brokenParticipant as Participants,
} from 'virtual:broken-cores'
import { RaftNode } from '../../music-raft/raft/node.ts'
import { Coordinator } from '../../picture-2pc/protocol/coordinator.ts'
import { Participant } from '../../picture-2pc/protocol/participant.ts'
import { commitCourse } from '../commit/course.ts'
import { raftCourse } from '../raft/course.ts'
import { replicatedCourse } from '../replicated/course.ts'

const cores = { RaftNode, Coordinator, Participant } as const

/** The protocols, each with its correct core and with the cores that have a known bug. */
export const raft = raftCourse(RaftNode, brokenRaftNode)
export const commit = commitCourse(cores, {
  Coordinator: Coordinators,
  Participant: Participants,
})
export const replicated = replicatedCourse(cores)
