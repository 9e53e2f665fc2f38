import { randomUUID } from 'node:crypto'
import { systemClock } from '../../../common/clock.ts'
import { createLogger } from '../../../common/process/logger.ts'
import type { Message } from '../../raft/messages.ts'
import { openNode } from '../assembly.ts'
import type { Endpoint, Network, PositionInfo } from '../peers/network.ts'
import type { Platform } from '../platform.ts'
import { Refused } from '../requests/pending-requests.ts'
import { inTicks, type NodeSettings } from '../settings.ts'
import type { StateMachine } from '../state-machine.ts'
import { ListMachine } from './list-machine.ts'

export const silent = createLogger({ node: '1', level: 'silent', format: 'json' }).log

/** Node 1 of a cluster with these addresses. */
export function settingsOf(addresses: readonly string[], id = 1): NodeSettings {
  const members = addresses.map((address, at) => ({ id: at + 1, address }))
  return {
    id,
    members,
    initialConfiguration: { voters: members, learners: [] },
    ...inTicks(50, 300, 600),
    requestTimeoutMs: 5000,
    maxRequests: 100,
    maxLogBytes: 2 ** 27,
    snapshotEntries: 10_000,
    snapshotIntervalMs: 3_600_000,
    bootstrapGraceMs: 0,
    fastFailover: false,
  }
}

/** Node 1 of `voters`, which has not started. The others answer nothing but `wire.position`. */
export async function lonelyNode(
  disk: Platform['disk'],
  voters = 1,
  machine: StateMachine<number> = new ListMachine(),
) {
  const wire = {
    sent: [] as Message[],
    isClosed: false,
    endpoint: null as Endpoint | null,
    position: null as PositionInfo | null,
  }
  const network: Network = {
    announce: async () => ({ close: async () => undefined }),
    connect: () => ({
      listen: async (endpoint) => {
        wire.endpoint = endpoint
      },
      reconfigure: () => undefined,
      send: (message) => void wire.sent.push(message),
      forward: () => Promise.reject(new Refused('notLeader', null)),
      leaderIs: () => undefined,
      position: async () => wire.position,
      drain: async () => undefined,
      close: async () => {
        wire.isClosed = true
      },
    }),
  }
  const settings = settingsOf(Array.from({ length: voters }, (_, at) => `n${at + 1}:1`))
  const platform = {
    clock: systemClock,
    random: Math.random,
    uuid: randomUUID,
    disk: { segmentBytes: 2 ** 21, ...disk },
    network,
  }
  const node = await openNode({ machine, platform, settings, log: silent })
  return { node, wire, endpoint: wire.endpoint as Endpoint }
}
