import { availableParallelism, cpus } from 'node:os'
import type { Request, RequestHandler, Response } from 'express'
import { serveEvents } from '../../../common/event-stream/sse.ts'
import { refuseMisspelled } from '../../../common/http/misspelled.ts'
import { send } from '../../../common/http/response.ts'
import { single } from './answers.ts'
import type { HttpDependencies } from './context.ts'

/** Serves the files of the page, and refuses all other paths. */
export function page({ pages }: HttpDependencies): RequestHandler {
  return (request, response, next) => pages(request, response, next)
}

/** `GET /about`: facts for the page that do not change while the process runs. */
export function about({ node, participants, commands, ...parts }: HttpDependencies) {
  const machine = {
    processors: availableParallelism(),
    processor: cpus()[0]?.model.trim() ?? '',
    node_js: process.version,
  }
  const startedAt = new Date().toISOString()
  return (_request: Request, response: Response) => {
    response.json({
      node,
      started_at: startedAt,
      participants: participants.names,
      ...commands.about,
      records: parts.records,
      max_picture_bytes: parts.maxPictureBytes,
      vote_timeout_ms: parts.voteTimeoutMs,
      ack_timeout_ms: parts.ackTimeoutMs,
      machine,
    })
  }
}

/** `GET /events`: the events of this node, as they happen. `?cluster=1` adds those of the participants. */
export function events({ eventStreams }: HttpDependencies) {
  return (request: Request, response: Response) => {
    const cluster = single('cluster', request.query['cluster']) === '1'
    serveEvents(request, response, eventStreams.feed(cluster))
  }
}

/** `GET /trace?of=transaction&which=ID`: the events that the nodes keep of one transaction. */
export function trace({ traceRoutes }: HttpDependencies) {
  return async (request: Request, response: Response) => {
    send(request, response, await traceRoutes.trace(new URLSearchParams(request.url.split('?')[1])))
  }
}

/** `GET /faults`: what was done to the nodes. */
export function faults({ traceRoutes }: HttpDependencies) {
  return async (request: Request, response: Response) => {
    send(request, response, await traceRoutes.faults())
  }
}

/** `POST /nodes/NAME/kill`, `pause`, `cut?from=NAMES` or `start`. */
export function command({ commands }: HttpDependencies) {
  return async ({ params, query }: Request, response: Response) => {
    const { name, command } = params
    refuseMisspelled(Object.keys(query), 'from')
    await commands.run(String(name), String(command), single('from', query['from']) ?? '')
    response.json({ status: 'done' })
  }
}
