/** The music node that can join the first five, as docker-compose.raft.yml defines it. Their settings do not name it. */
export const SIXTH = {
  id: 6,
  name: 'raft-node6',
  peerAddress: 'raft-node6:50050',
} as const
