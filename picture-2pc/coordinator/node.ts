import { stat } from 'node:fs/promises'
import { openDataDirectory } from '../../common/disk/data-directory.ts'
import { freeSpaceIfExists } from '../../common/disk/free-space.ts'
import { FaultInjector } from '../../common/faults/fault-injector.ts'
import { NodeCommands } from '../../common/faults/node-commands.ts'
import { tokenAuthenticator } from '../../common/http/api-token.ts'
import { pages } from '../../common/http/pages.ts'
import { startHttpServer } from '../../common/http/server.ts'
import type { FatalHandler, RunningNode } from '../../common/process/lifecycle.ts'
import type { Logger } from '../../common/process/logger.ts'
import { recordingSender, remoteSource } from '../../common/recording/download.ts'
import { Recorder } from '../../common/recording/recorder.ts'
import { bindService, startServer } from '../../common/rpc/server.ts'
import { bindTraceService } from '../../common/traces/service.ts'
import {
  COORDINATOR_RECORDS,
  type CoordinatorEvent,
  type CoordinatorRecord,
} from '../protocol/coordinator-io.ts'
import type { DeliveryTiming } from '../protocol/delivery.ts'
import { messageTap } from '../shell/event-stream/events.ts'
import { TransactionTracer } from '../shell/event-stream/tracer.ts'
import { coordinatorLogFormatter } from '../shell/log-formatter.ts'
import { coordinatorCore } from '../shell/recorded-core.ts'
import { protocolSenders } from '../shell/senders.ts'
import { openDisk } from '../shell/storage/disk.ts'
import { diskChecker } from '../shell/storage/disk-check.ts'
import { migrateDecisionLog } from '../shell/storage/legacy-format.ts'
import { checkFinished } from '../shell/storage/replacement.ts'
import { readSavedState, writeSavedState } from '../shell/storage/saved-state.ts'
import { type OpenedWal, type WalOptions, WriteAheadLog } from '../shell/storage/write-ahead-log.ts'
import { decisionService, decodeDecisionRequest, encodeDecisionReply } from '../shell/wire.ts'
import type { CoordinatorEnvironment } from './config.ts'
import { type CoordinatorSnapshot, Driver } from './driver.ts'
import { EventStreams } from './event-streams.ts'
import { History } from './history.ts'
import { httpApp } from './http/app.ts'
import { IdempotencyCache } from './idempotency-cache.ts'
import { logEvent } from './log-lines.ts'
import { Metrics } from './metrics.ts'
import { Participants } from './participants.ts'
import { traceRoutes } from './traces.ts'

/** The write-ahead log always has space for the records of this many transactions, even on a full disk. */
const MAX_OPEN = 512
/** This many finished commits take about 100 KB in the memory of each participant. */
const FORGET_EVERY = 1000
const REDELIVERY = { first: 100, most: 5000 }
const GRACE_MS = 6000
/** A participant that does not answer within this time is missing in the metrics, because Prometheus does not wait long. */
const METRICS_MS = 1000
/** The address of the page comes after the lines with which all nodes start, or after this time. */
const PAGE_WITHIN_MS = 30_000
const MAX_CONNECTIONS = 4096

type DecisionLog = OpenedWal<CoordinatorRecord, CoordinatorSnapshot>

/** What a test can replace. */
export interface CoordinatorSeams {
  openWal?(directory: string, options: WalOptions): Promise<DecisionLog>
}

/** Opens the data directory, recovers, and serves. */
export async function openCoordinator(
  config: CoordinatorEnvironment,
  log: Logger,
  fatal: FatalHandler,
  { openWal = WriteAheadLog.open }: CoordinatorSeams = {},
): Promise<RunningNode & { readonly port: number; readonly grpcPort: number }> {
  const node = config.NODE_NAME
  const faults = config.FAULTS === 'true' ? new FaultInjector() : null
  const data = await openDataDirectory(config.DATA_DIR, node, { warn: (text) => log.warn(text) })
  const { fileSystem, guard } = data
  guard.onForeignDisk(fatal)
  await checkFinished(data.path)
  const opened = await openDisk(
    data.path,
    node,
    COORDINATOR_RECORDS,
    async (directory, disk) => migrateDecisionLog(await openWal(directory, { fileSystem }), disk),
    fileSystem,
  )
  const recorder = await Recorder.open({ directory: data.path, guard, node, config, log })
  const { core, history } = recover(config, opened, recorder)
  const keys = new IdempotencyCache(
    [...(opened.snapshot?.requests ?? []), ...opened.records],
    (id) => driver.confirmed(id),
  )
  const { wal } = opened
  const tracer = new TransactionTracer({ node, faults: () => faults?.history ?? [] })
  const eventStreams = new EventStreams({
    node,
    tracer,
    log,
    history,
    addresses: config.PARTICIPANTS,
    state: () => ({
      participants: participants
        .connected()
        .map(([name, connected]) => ({ node: name, connected })),
      stopping: driver.stopping,
      diskFull: driver.space !== 'plenty',
      open: core.open,
      committing: core.committing,
      forcedWrites: wal.forcedWrites,
    }),
  })
  const formatter = { ...coordinatorLogFormatter, tap: messageTap(eventStreams.log, tracer) }
  const participants = new Participants(node, config.PARTICIPANTS, log, formatter)
  const metrics: Metrics = new Metrics(node, {
    open: () => core.open,
    committing: () => core.committing,
    forcedWrites: () => wal.forcedWrites,
    connected: () => participants.connected(),
    tooSlow: () => driver.slow.tooSlow,
    isDiskStalled: () => driver.disk.isStalled,
    freeRatio: async () => {
      // Each call to a stalled disk would take another thread of the pool.
      if (driver.disk.isStalled || guard.isDisplaced) return null
      return (await driver.disk.watch('read', freeSpaceIfExists(data.path)))?.ratio ?? null
    },
    participants: async () => {
      const { answers } = await participants.askAll((client) =>
        client.unary('Status', {}, { deadlineMs: METRICS_MS }),
      )
      return answers
    },
  })
  const driver = new Driver({
    core,
    wal,
    guard,
    participants,
    log,
    fatal,
    voteTimeout: config.VOTE_TIMEOUT_MS,
    delivery: deliveryTiming(config),
    requests: () => keys.records(),
    observe: (event: CoordinatorEvent) => {
      history.observe(event, Date.now())
      metrics.observe(event)
      logEvent(log, event)
      eventStreams.observe(event)
    },
    saved: (records, tookMs) => eventStreams.saved(records, tookMs),
    answered: (reply) => eventStreams.answered(reply),
    committed: (record) => keys.committed(record),
  })
  const rpc = await startServer({
    host: config.HOST,
    port: config.GRPC_PORT,
    node,
    log,
    formatter,
    senders: protocolSenders(config.PARTICIPANTS.map(({ name }) => name)),
    services: [
      bindTraceService(tracer.store),
      bindService(decisionService, {
        unary: {
          DecisionRequest: async (args) => {
            const answer = await driver.decisionOf(decodeDecisionRequest(args))
            return encodeDecisionReply(answer, node)
          },
        },
      }),
    ],
  })
  const isLive = async () => {
    if (driver.disk.isStalled) return false
    // A restart would lose the memory of a node whose directory has gone.
    if (!guard.isDisplaced) await driver.disk.watch('read', stat(data.path))
    return driver.read(() => true)
  }
  const stopping = new AbortController()
  const app = httpApp({
    node,
    log,
    authenticate: tokenAuthenticator(config.API_TOKEN),
    driver,
    participants,
    history,
    keys,
    metrics,
    eventStreams,
    tracer,
    traceRoutes: traceRoutes(tracer, config, log),
    maxPictureBytes: config.MAX_PICTURE_BYTES,
    pages: pages('pictures'),
    commands: new NodeCommands({ node, addresses: config.PARTICIPANTS, log, faults, config }),
    voteTimeoutMs: config.VOTE_TIMEOUT_MS,
    ackTimeoutMs: config.ACK_TIMEOUT_MS,
    uploadMs: config.UPLOAD_TIMEOUT_MS,
    stopping: stopping.signal,
    isLive,
    checkDisk: diskChecker(data.path, wal, [], guard),
    records: recorder !== null,
    sendRecording: recordingSender({ cluster: 'pictures', recorder, config }, () =>
      config.PARTICIPANTS.map(({ name, address }) =>
        remoteSource(name, address, { log, node, certificate: name }),
      ),
    ),
  })
  await driver.start(opened.incarnation)
  await opened.markBootstrapped()
  guard.watch(log)
  const http = await startHttpServer(
    {
      host: config.HOST,
      port: config.PORT,
      log,
      maxConnections: MAX_CONNECTIONS,
      // Longer than an upload may take: the deadline of uploads gives the client a reason, and this one does not.
      requestTimeout: config.UPLOAD_TIMEOUT_MS + 10_000,
    },
    app,
  )
  rpc.setServing(true)
  const updateServing = () =>
    rpc.setServing(!driver.disk.isStalled && !guard.isDisplaced && !driver.stopping)
  driver.disk.onChange(updateServing)
  guard.onChange(updateServing)
  const { port } = http
  log.info(`Node ${node} serves on port ${port}: ${core.committing} commits to deliver`)
  if (config.PAGE !== undefined) {
    const watch = `Watch the pictures at ${config.PAGE}`
    void participants.ready(PAGE_WITHIN_MS).then(() => log.info(watch))
  }
  return {
    port,
    grpcPort: rpc.port,
    isLive,
    close: async () => {
      rpc.setServing(false)
      driver.drain()
      stopping.abort()
      eventStreams.close()
      await http.close(GRACE_MS)
      await rpc.close(GRACE_MS / 2)
      await driver.stop()
      participants.close()
      await recorder?.close()
      await data.close()
      await updateSavedState(data.path, node, () => ({
        core: core.snapshot(),
        requests: keys.records(),
      }))
    },
  }
}

/**
 * A repair may have saved the memory of this node a moment ago, and clients may have committed more since. That can be in
 * another directory than the node had locked, so it is locked anew. The saved state of another log stays as it is.
 */
async function updateSavedState(
  directory: string,
  node: string,
  memory: () => CoordinatorSnapshot,
): Promise<void> {
  const saved = await readSavedState<Partial<CoordinatorSnapshot>>(directory).catch(() => null)
  if (saved === null) return
  const state = memory()
  if (saved.core?.lineage.log !== state.core.lineage.log) return
  await using data = await openDataDirectory(directory, node)
  await writeSavedState(data.path, state, data.fileSystem)
}

function deliveryTiming(config: CoordinatorEnvironment): DeliveryTiming {
  return { ackTimeout: config.ACK_TIMEOUT_MS, maxRoundTrip: config.VOTE_TIMEOUT_MS, ...REDELIVERY }
}

function recover(
  config: CoordinatorEnvironment,
  { snapshot, records }: DecisionLog,
  recorder: Recorder | null,
) {
  const names = config.PARTICIPANTS.map(({ name }) => name)
  const core = coordinatorCore(
    recorder,
    {
      id: config.NODE_NAME,
      participants: names,
      voteTimeout: config.VOTE_TIMEOUT_MS,
      delivery: deliveryTiming(config),
      maxOpen: MAX_OPEN,
      forgetEvery: FORGET_EVERY,
    },
    performance.now(),
    snapshot?.core ?? null,
    records,
  )
  const history = new History()
  for (const record of core.unfinished()) {
    history.resume(record.transactionId, record.filename, record.operation.kind, Date.now())
  }
  return { core, history }
}
