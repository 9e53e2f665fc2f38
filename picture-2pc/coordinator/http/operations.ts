import type { Request, Response } from 'express'
import { DISPLACED } from '../../../common/disk/directory-guard.ts'
import { CodedError } from '../../../common/errors.ts'
import { version } from '../../../common/version.ts'
import type { CoordinatorState } from '../../protocol/coordinator-io.ts'
import { operationName } from '../../shell/log-formatter.ts'
import { withStoredNames } from '../../shell/stored-names.ts'
import { type PictureClient, PROTOCOL_VERSION } from '../../shell/wire.ts'
import { listLimit, MAX_LISTED, viewBody } from './answers.ts'
import { CALL_MS, type HttpDependencies } from './context.ts'

/** Read at the start, because an upgrade may replace the files of a running process. */
const BUILD = version()
const LIVENESS_TIMEOUT_MS = 2000
/** Load balancers normally wait longer than this for `/readyz`. */
const PROBE_MS = 1000
const DATA_DIR_LOST = 'data directory lost'

/** `GET /livez`: liveness of this process and its disk. Other nodes do not matter for it. */
export function livez({ isLive }: HttpDependencies) {
  return async (_request: Request, response: Response) => {
    const late = new Promise<'late'>((resolve) => {
      setTimeout(() => resolve('late'), LIVENESS_TIMEOUT_MS).unref()
    })
    const result = await Promise.race([isLive(), late]).catch(() => 'late')
    if (result !== true) response.status(503).json({ status: 'the loop or the disk is stuck' })
    else response.json({ status: 'live' })
  }
}

/**
 * `GET /readyz`: whether transactions can begin. On a full disk deletes still can, and they make room, so no load balancer
 * should take the coordinator away then. The answer says which disks are full.
 */
export function readyz({ driver, participants }: HttpDependencies) {
  const describe = async ([name, isConnected]: readonly [string, boolean]) => {
    if (!isConnected) return [name, 'not connected']
    if (driver.slow.tooSlow.includes(name)) return [name, 'no answer']
    return [name, await stateOf(participants.named(name))]
  }
  return async (_request: Request, response: Response) => {
    const states = await Promise.all(participants.connected().map(describe))
    const { stopping, space, fenced, disk, slow } = driver
    const isAnyLost = driver.isDisplaced || states.some(([, state]) => state === DATA_DIR_LOST)
    const ready = driver.isReady && !isAnyLost && participants.connected().every(([, is]) => is)
    response.status(ready ? 200 : 503).json({
      ready,
      stopping,
      disk_full: space !== 'plenty',
      disk_stalled: disk.isStalled,
      data_dir_lost: driver.isDisplaced,
      ...(isAnyLost && { message: DISPLACED }),
      fenced,
      participants: Object.fromEntries(states),
      too_slow: slow.tooSlow,
    })
  }
}

async function stateOf(participant: PictureClient): Promise<string> {
  try {
    const status = await participant.unary('Status', {}, { deadlineMs: PROBE_MS })
    if (status.dataDirLost) return DATA_DIR_LOST
    return status.diskFull ? 'disk full' : 'connected'
  } catch {
    return 'no answer'
  }
}

/** `GET /health`: as the original answered it. */
export function health({ node }: HttpDependencies) {
  return (_request: Request, response: Response) => {
    response.json({ status: 'healthy', node })
  }
}

/** `GET /metrics`: Prometheus text. */
export function metrics(deps: HttpDependencies) {
  return async (_request: Request, response: Response) => {
    response.set('content-type', deps.metrics.contentType)
    response.send(await deps.metrics.text())
  }
}

/** `GET /transactions`: newest first; `?limit=`, at most 1,000. */
export function listTransactions({ history, participants }: HttpDependencies) {
  return (request: Request, response: Response) => {
    const views = history.latest(listLimit(request) ?? 100)
    response.json({ transactions: views.map((view) => viewBody(view, participants.names)) })
  }
}

/** `GET /transactions/:id`: votes, decision, acknowledgements and their times. */
export function showTransaction({ history, participants }: HttpDependencies) {
  return (request: Request, response: Response) => {
    const view = history.get(String(request.params['id']))
    if (view === undefined) throw new CodedError('TRANSACTION_NOT_FOUND')
    response.json(viewBody(view, participants.names))
  }
}

/**
 * `GET /drain`: whether nodes can be removed for good. The status is 409 while a transaction is in flight, a commit
 * is not acknowledged by all, or a participant is in doubt or does not answer.
 */
export function drain({ driver, participants }: HttpDependencies) {
  return async (_request: Request, response: Response) => {
    const { answers } = await participants.askAll((client) =>
      client.unary('Status', {}, { deadlineMs: CALL_MS }),
    )
    // The coordinator is asked last, so that a transaction which moves on meanwhile is not missed.
    const { open, committing } = await driver.read(({ open, committing }) => ({ open, committing }))
    const reached = new Map(answers)
    const nodes = participants.names.map((node) => {
      const status = reached.get(node)
      return { node, reachable: status !== undefined, in_doubt: status?.inDoubtTotal ?? null }
    })
    const removable = open + committing === 0 && nodes.every(({ in_doubt }) => in_doubt === 0)
    response
      .status(removable ? 200 : 409)
      .json({ removable, open, committing, participants: nodes })
  }
}

/** The field `coordinator` of `GET /participants`. */
export function aboutCoordinator({ lineage, lastCommits, unfinished }: CoordinatorState) {
  return {
    build: BUILD,
    log: lineage.log,
    last_commits: Object.fromEntries(lastCommits.map(([node, at]) => [node, withStoredNames(at)])),
    undelivered: unfinished.slice(0, MAX_LISTED).map(({ transactionId }) => transactionId),
  }
}

/** `GET /participants`: what each participant holds, and which transactions it is in doubt about. */
export function listParticipants({ driver, participants }: HttpDependencies) {
  return async (_request: Request, response: Response) => {
    const state = await driver.read((core) => core.snapshot())
    const { answers, unreachable } = await participants.askAll((client) =>
      client.unary('Status', {}, { deadlineMs: CALL_MS }),
    )
    const reached = new Map(answers)
    response.json({
      version: PROTOCOL_VERSION,
      coordinator: aboutCoordinator(state),
      participants: participants.names.map((node) => {
        const status = reached.get(node)
        if (status === undefined) return { node, reachable: !unreachable.includes(node) }
        return {
          node,
          reachable: true,
          version: status.version,
          build: status.build,
          pictures: status.pictures,
          lacks_pictures: status.lacksPictures,
          disk_full: status.diskFull,
          in_doubt_total: status.inDoubtTotal,
          in_doubt: status.inDoubt.map((doubt) => ({
            transaction_id: doubt.transactionId,
            coordinator: doubt.coordinatorId,
            filename: doubt.filename,
            operation: operationName(doubt.operation),
            prepared_at: new Date(doubt.preparedAt).toISOString(),
          })),
          forced_writes: status.forcedWrites,
          cpu_micros: status.cpuMicros,
          resident_bytes: status.residentBytes,
        }
      }),
    })
  }
}
