import { type DataDirectory, openDataDirectory } from '../../common/disk/data-directory.ts'
import type { Logger } from '../../common/process/logger.ts'
import { checkPrivateFields } from '../../common/rpc/self-check.ts'
import { Certificates } from '../../common/tls/certificates.ts'
import { openNode } from '../shell/assembly.ts'
import { grpcNetwork } from '../shell/peers/grpc-network.ts'
import { systemPlatform } from '../shell/platform.ts'
import { withoutContext } from './calls/context.ts'
import { extension } from './checks/extension.ts'
import { RaftError } from './error.ts'
import { explain } from './explain.ts'
import { loggerFor } from './logger.ts'
import { type AnyMachine, type Commands, defineMachine, type Machine } from './machine/machine.ts'
import { reloaded, rowsOf } from './machine/rows.ts'
import { Warnings } from './machine/warnings.ts'
import { MemberWarnings } from './membership/member-warnings.ts'
import { checkOptions, listenAddress, type RaftOptions } from './options.ts'
import type { RaftNode } from './raft-node.ts'
import { Replica } from './replica/replica.ts'
import { RunningNode } from './running-node.ts'
import { settingsOf } from './settings.ts'

/**
 * Opens the data of a node and listens for its peers. The node finds its cluster in the background: see `ready`.
 * Rejects with RaftError, and leaves nothing open then.
 */
export function openRaft<State, C extends Commands<State>, Row>(
  options: RaftOptions<Machine<State, C, Row>>,
): Promise<RaftNode<State, C>> {
  return withoutContext(() => open(options))
}

async function open<State, C extends Commands<State>, Row>(
  options: RaftOptions<Machine<State, C, Row>>,
): Promise<RaftNode<State, C>> {
  const members = checkOptions(options)
  const machine = defineMachine(options.machine) as unknown as AnyMachine
  const address = listenAddress(options)
  const { id, dataDir, join, tls } = options
  const log = loggerFor(options.log)
  let data: DataDirectory | undefined
  try {
    const missing = await checkPrivateFields()
    if (missing !== '') log.warn({ alarm: missing }, missing)
    const warnings = new Warnings((text, level, isLoss) =>
      log[level](isLoss ? { alarm: text } : {}, text),
    )
    checkInitialState(machine, warnings, log)
    const certificates =
      tls === undefined
        ? null
        : new Certificates({ TLS_CERT: tls.certFile, TLS_KEY: tls.keyFile, TLS_CA: tls.caFile })
    data = await openDataDirectory(dataDir, `node ${id}`, { warn: (text) => log.warn(text) })
    const platform = systemPlatform(data, grpcNetwork({ ...address, certificates }))
    const settings = settingsOf(id, members, join === true)
    const replica = new Replica(machine, warnings, process.version)
    const node = await openNode({ machine: replica, platform, settings, log, extension })
    data.guard.onForeignDisk(node.fail)
    data.guard.watch(log)
    const stopWatching = certificates?.watch(log)
    node.observe(new MemberWarnings(node, members, log, platform.clock))
    const running = new RunningNode(node, replica, { ...platform, log }, async () => {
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

/** Throws if `save` or `load` do not work at all. Data that JSON changes only keep the node from taking snapshots. */
function checkInitialState(machine: AnyMachine, warnings: Warnings, log: Logger): void {
  reloaded(machine, machine.initial())
  try {
    for (const _ of rowsOf(machine, machine.initial(), warnings));
  } catch (error) {
    log.error(
      { err: error, alarm: 'snapshot' },
      'no snapshot or backup of the initial state can be taken',
    )
  }
}
