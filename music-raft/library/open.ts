import { type DataDirectory, openDataDirectory } from '../../common/disk/data-directory.ts'
import { Certificates } from '../../common/tls/certificates.ts'
import { openNode } from '../shell/assembly.ts'
import { grpcNetwork } from '../shell/peers/grpc-network.ts'
import { systemPlatform } from '../shell/system-platform.ts'
import { reloaded } from './command.ts'
import { RaftError } from './error.ts'
import { explain } from './explain.ts'
import { loggerFor } from './logger.ts'
import { type AnyMachine, type Commands, defineMachine, type Machine } from './machine.ts'
import { checkOptions, listenAddress, type RaftOptions } from './options.ts'
import type { RaftNode } from './raft-node.ts'
import { Replica } from './replica.ts'
import { RunningNode } from './running-node.ts'

const SETTINGS = {
  // The node shares its event loop with the user's program. With these times, that may block it for over a second.
  // Ticks are long, because at each one a busy leader tells all followers what is committed.
  tickMs: 50,
  heartbeatTicks: 5,
  electionTimeoutMinTicks: 30,
  electionTimeoutMaxTicks: 60,
  fastFailover: true,
  bootstrapGraceMs: 5000,
  // Of one attempt. A call has time for several.
  requestTimeoutMs: 3000,
  maxRequests: 10_000,
  maxLogBytes: 64 * 1024 * 1024,
  snapshotEntries: 10_000,
  snapshotIntervalMs: 3_600_000,
}

/**
 * Opens the data of a node and listens for its peers. The node finds its cluster in the background: see `ready`.
 * Rejects with RaftError, and leaves nothing open then.
 */
export async function openRaft<State, C extends Commands<State>, Row>(
  options: RaftOptions<Machine<State, C, Row>>,
): Promise<RaftNode<State, C>> {
  const members = checkOptions(options)
  const machine = defineMachine(options.machine) as unknown as AnyMachine
  const address = listenAddress(options)
  const { id, dataDir, join, tls } = options
  const log = loggerFor(options.log)
  let data: DataDirectory | undefined
  try {
    reloaded(machine, machine.initial()) // or a mistake in these would stop all nodes at their first snapshot
    const certificates =
      tls === undefined
        ? null
        : new Certificates({ TLS_CERT: tls.certFile, TLS_KEY: tls.keyFile, TLS_CA: tls.caFile })
    data = await openDataDirectory(dataDir, `node ${id}`, { warn: (text) => log.warn(text) })
    const disk = { directory: data.path }
    const platform = systemPlatform(disk, grpcNetwork({ ...address, certificates }))
    const initialConfiguration = { voters: join === true ? [] : members, learners: [] }
    const settings = { ...SETTINGS, id, members, initialConfiguration }
    const replica = new Replica(machine)
    const node = await openNode({ machine: replica, platform, settings, log })
    const stopWatching = certificates?.watch(log)
    const running = new RunningNode(node, replica, platform, async () => {
      stopWatching?.()
      await data?.close()
    })
    running.stopped.catch((error: unknown) => log.error(explain(error)))
    return running as RaftNode<State, C>
  } catch (cause) {
    await data?.close()
    throw new RaftError('NO_EFFECT', `Node ${id} cannot start: ${explain(cause)}`, { cause })
  }
}
