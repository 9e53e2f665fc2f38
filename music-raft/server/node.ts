import { stat } from 'node:fs/promises'
import type { Metadata } from '@grpc/grpc-js'
import { systemClock } from '../../common/clock.ts'
import { openDataDirectory } from '../../common/disk/data-directory.ts'
import type { FileSystem } from '../../common/disk/file-system.ts'
import { freeSpace } from '../../common/disk/free-space.ts'
import { FaultInjector } from '../../common/faults/fault-injector.ts'
import { NodeCommands } from '../../common/faults/node-commands.ts'
import { tokenAuthenticator } from '../../common/http/api-token.ts'
import { pages } from '../../common/http/pages.ts'
import type { FatalHandler, RunningNode } from '../../common/process/lifecycle.ts'
import type { Logger } from '../../common/process/logger.ts'
import {
  bindRecordingService,
  recordingSender,
  remoteSource,
} from '../../common/recording/download.ts'
import { Recorder } from '../../common/recording/recorder.ts'
import { startServer } from '../../common/rpc/server.ts'
import { LostWriteDetector } from '../shell/lost-writes.ts'
import { ClusterMember } from '../shell/member.ts'
import { FailureDetector } from '../shell/peers/failure-detector.ts'
import { ForwardServer } from '../shell/peers/forwarded.ts'
import { bindRaftService } from '../shell/peers/service.ts'
import { certificateName, raftSenders } from '../shell/peers/wire.ts'
import { RemovalCheck } from '../shell/removal.ts'
import { dataFolder } from '../shell/storage/data-folder.ts'
import { openDisk } from '../shell/storage/disk.ts'
import { readIdentity } from '../shell/storage/identity.ts'
import { findDamage } from '../shell/storage/verify.ts'
import { bindAdminService } from './admin-service.ts'
import { AppliedTimes } from './applied-times.ts'
import { keepInFile } from './applied-times-file.ts'
import { AutoJoin } from './auto-join.ts'
import type { RaftConfig } from './config.ts'
import { EventStreams } from './event-stream/streams.ts'
import { EventLogger } from './events.ts'
import { about } from './http/about.ts'
import { pageOrigins } from './http/cors.ts'
import { JsonApi } from './http/json-api.ts'
import { startHttp } from './http.ts'
import { withBoundedLists } from './lists.ts'
import type { Metrics } from './metrics.ts'
import { bindQueueService } from './queue-service.ts'
import { ConsistencyCheck, Replica } from './replica.ts'
import { handleForwarded, ResponseEncoder, readError } from './responses.ts'
import { Router } from './routing.ts'
import { StateSaver } from './state-saver.ts'
import { EventCounts, type NodeStatus, statusOf } from './status.ts'
import { announceWhileLoading } from './while-loading.ts'
import { detailsOf, textOf } from './wire/queue-command.ts'

/** On shutdown, in-flight calls have this long to finish. */
const GRACE_MS = 3000
const TRANSFER_TIMEOUT_MS = 3000
const PEER_GRACE_MS = 500
/** Longer than the start of a process on a busy machine. */
const BOOTSTRAP_GRACE_MS = 5000

/**
 * Builds one node: the queue, the ClusterMember that replicates it, and the gRPC and HTTP servers for peers,
 * clients and people. The node joins its cluster in the background.
 */
export async function openRaftNode(
  config: RaftConfig,
  log: Logger,
  end: FatalHandler,
  { fileSystem }: { readonly fileSystem?: FileSystem } = {},
): Promise<RunningNode> {
  const { id, HOST: host } = config
  const files = fileSystem === undefined ? {} : { fileSystem }
  const faults = config.FAULTS === 'true' ? new FaultInjector(() => member.campaign()) : null

  // The queue, restored from this node's disk, and the ClusterMember.
  const data = await openDataDirectory(config.DATA_DIR, `Node ${id}`, {
    warn: (text) => log.warn(text),
  })
  const directory = await dataFolder(data.path, fileSystem)
  const replica = new Replica()
  const verifyDisk = () => findDamage(directory, () => member.raft.savedIndex, fileSystem)
  const saver: StateSaver = await StateSaver.open(data, directory, {
    halt: () => member.halt(),
    snapshot: () => replica.snapshot(),
    hasSnapshot: () => member.snapshot.current !== null,
    verifyDisk,
  })
  const fatal: FatalHandler = (error) => (saver.isHalted ? undefined : end(error))
  const identity = await readIdentity(directory, fileSystem)
  const disk = await announceWhileLoading(config, identity, log, () =>
    openDisk(id, replica, { directory, ...files }),
  )
  const status = (): NodeStatus => statusOf(member, replica, config.tickMs)
  const eventStreams = new EventStreams({ config, log, status })
  const { formatter } = eventStreams
  const recorder = await Recorder.open({ directory: data.path, node: String(id), config, log })
  const recording = recorder && { recorder, textOf, detailsOf }
  const member = new ClusterMember({
    settings: { ...config, bootstrapGraceMs: BOOTSTRAP_GRACE_MS },
    disk,
    machine: replica,
    log,
    formatter,
    recording,
    fatal,
  })

  // The observers of the ClusterMember.
  const logger = new EventLogger(log, id, systemClock, config.GATEWAY_PAGE, (node) =>
    member.hadEntries(node),
  )
  const counts = new EventCounts()
  const check = new ConsistencyCheck(member, replica, {
    diverged: (divergence) => {
      logger.diverged(divergence)
      member.updateIdentity({ diverged: true })
    },
  })
  const autoJoin = new AutoJoin(member, config.members)
  const lostWrites = new LostWriteDetector({
    member,
    position: () => {
      const snapshotIndex = member.snapshot.current?.lastIncludedIndex ?? 0
      const index = Math.max(member.raft.commitIndex, snapshotIndex)
      return { term: member.leadership.term, index }
    },
    isMember: (id) => member.membership.isMember(id),
    log,
    fatal,
  })
  const applied = new AppliedTimes()
  const appliedFile = await keepInFile(applied, data.path, () => member.membership.clusterId())
  const removal = new RemovalCheck(member, config.electionTimeoutMaxTicks * config.tickMs)
  member.observe(logger, counts, check, eventStreams.events, applied, appliedFile, removal)
  member.observe(autoJoin, lostWrites)
  if (config.FAST_FAILOVER === 'true') {
    const detector = new FailureDetector(member, config.tickMs)
    member.peers.replies.onAppendStreamEnd((peer) => void detector.streamEnded(peer))
  }

  // The gRPC server for peers: Raft's messages, and writes that they forward.
  const answers = new ResponseEncoder(replica)
  const forwarded = new ForwardServer()
  const common = { host, node: String(id), log, formatter }
  const peerServer = await startServer({
    ...common,
    port: config.peerPort,
    senders: raftSenders,
    isKnownCaller: (caller) => member.membership.isMember(Number(caller)),
    services: [
      bindRaftService({
        member: {
          membership: member.membership,
          snapshot: member.snapshot,
          position: (...args) => member.position(...args),
          receive: (message) => {
            if (lostWrites.admits(message)) member.receive(message)
          },
        },
        replies: member.peers.replies,
        forwarded,
        write: (write) => handleForwarded(write, member, answers, log),
        watch: (call) => eventStreams.servePeer(call),
      }),
      ...(faults === null ? [] : [faults.service]),
      bindRecordingService(recorder),
    ],
  })

  // The servers for clients, by gRPC and by HTTP.
  const router = new Router({
    member,
    answers,
    applied,
    timeoutMs: config.REQUEST_TIMEOUT_MS,
    maxForwarded: config.MAX_PENDING_REQUESTS,
  })
  /** Every response names the leader and the term. */
  const describe = (trailer: Metadata) => {
    const leaderId = member.currentLeader
    const { term } = member.leadership
    if (leaderId !== null) trailer.set('x-leader', String(leaderId))
    trailer.set('x-term', String(term))
  }
  const queue = withBoundedLists(
    bindQueueService({ limits: config.limits, router, member, replica, applied, describe }),
    replica,
  )
  const admin = bindAdminService({
    token: config.ADMIN_TOKEN,
    autoJoin,
    saver,
    verifyDisk: async () => (saver.isHalted ? '' : verifyDisk()),
    freeSpace: () => freeSpace(directory),
    member,
    status,
    describe,
    watch: (call) => eventStreams.serveClient(call),
  })
  const clientServer = await startServer({ ...common, port: config.PORT, services: [queue, admin] })
  const livenessFailure = () => checkLiveness(member, data.path)
  const jsonApi = new JsonApi({ ...common, queue, admin, describe })
  const commands = new NodeCommands({
    node: String(id),
    addresses: config.members.map((each) => ({ name: String(each.id), address: each.address })),
    log,
    faults,
    config,
    processName: (node) => `raft-node${node}`,
  })
  let metrics: Promise<Metrics> | null = null
  const http = await startHttp({
    host,
    port: config.HTTP_PORT,
    log,
    authenticate: tokenAuthenticator(config.API_TOKEN),
    metrics: () => {
      metrics ??= import('./metrics.ts').then((it) => new it.Metrics(status, counts, data.path))
      return metrics
    },
    jsonApi,
    pages: pages('raft', pageOrigins(config)),
    pageOrigins: pageOrigins(config),
    about: about(config, commands, recorder !== null),
    commands,
    status,
    livenessFailure,
    backup: async () => {
      await member.read().catch((error: unknown) => {
        throw readError(error)
      })
      return replica.snapshot()
    },
    sendRecording: recordingSender({ cluster: 'music', recorder, config }, () =>
      eventStreams.peers().map(({ id: peer, address }) => {
        const caller = { log, node: String(id), certificate: certificateName(peer) }
        return remoteSource(String(peer), address, caller)
      }),
    ),
    events: (cluster) => eventStreams.feed(cluster),
  })

  member.onReady((ready) => clientServer.setServing(ready && replica.divergence === null))
  peerServer.setServing(true)
  member.start()
  log.info(
    `Node ${id} serves clients on port ${clientServer.port}, peers on port ${peerServer.port}, HTTP on port ${http.port}`,
  )
  return {
    isLive: async () => (await livenessFailure()) === null,
    close: async () => {
      member.drain()
      clientServer.setServing(false)
      await member.transferLeadership(TRANSFER_TIMEOUT_MS)
      eventStreams.close()
      // Drain the calls that this node has accepted, from clients and from other nodes.
      await Promise.all([
        clientServer.close(GRACE_MS),
        jsonApi.close(GRACE_MS),
        forwarded.drain(GRACE_MS),
      ])
      forwarded.stop()
      member.peers.replies.stop()
      await peerServer.close(PEER_GRACE_MS)
      await http.close()
      await member.stop()
      await appliedFile.close()
      await recorder?.close()
      await saver.close()
    },
  }
}

const DEAD_DISK_MS = 30_000

/** A full disk is no reason to restart the process: that would not help. */
async function checkLiveness(
  { stalledForMs }: ClusterMember<unknown>,
  directory: string,
): Promise<string | null> {
  if (stalledForMs > DEAD_DISK_MS) return 'The disk has finished no write for 30 seconds.'
  try {
    await stat(directory)
    return null
  } catch {
    return 'The data directory cannot be read.'
  }
}
