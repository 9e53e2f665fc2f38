import { randomUUID } from 'node:crypto'
import express, { type ErrorRequestHandler, type Express, type RequestHandler } from 'express'
import { CodedError, messageOf } from '../../../common/errors.ts'
import { refuseBody } from '../../../common/http/body.ts'
import { hasBody, refuseMethod, send } from '../../../common/http/response.ts'
import { checkSameOriginOrLink } from '../../../common/http/same-origin.ts'
import {
  downloadProgress,
  limitConcurrency,
  TransferSemaphore,
} from '../../../common/http/semaphore.ts'
import { sendBackup } from './backup.ts'
import type { HttpDependencies } from './context.ts'
import {
  drain,
  health,
  listParticipants,
  listTransactions,
  livez,
  metrics,
  readyz,
  showTransaction,
} from './operations.ts'
import { showOwnState } from './own-state.ts'
import { about, command, events, faults, page, trace } from './page.ts'
import { downloadPicture, showPicture } from './picture-bytes.ts'
import { deletePicture, listPictures, searchPicture } from './pictures.ts'
import { showPreview, showThumbnail } from './thumbnail.ts'
import { likePicture, runTransaction, upload } from './transactions.ts'

type Method = 'get' | 'post' | 'delete'

/**
 * This many large responses may be in flight. Each holds up to half a megabyte, here and at a participant, until it
 * is read.
 */
const MAX_LARGE_RESPONSES = 128
/** More backups at the same time would only take processor time from each other. */
const MAX_BACKUPS = 4
/** This many commands of operators are answered at a time. */
const MAX_OPERATORS = 4
/** A request without a body takes little memory while it waits, so every connection may have one. */
const MAX_WAITING = 4096

/** Every route: method, path, handler. */
function routes(deps: HttpDependencies): readonly (readonly [Method, string, RequestHandler])[] {
  const semaphore = (permits: number) =>
    new TransferSemaphore({ capacity: permits, ...downloadProgress, maxWaiting: MAX_WAITING })
  const answers = semaphore(MAX_LARGE_RESPONSES)
  const large = (handler: RequestHandler) => limitConcurrency(answers, handler)
  const all = large(listParticipants(deps))
  // The question of `doctor` must not wait behind downloads.
  const own = limitConcurrency(semaphore(MAX_OPERATORS), showOwnState(deps))
  const participants: RequestHandler = (request, ...rest) =>
    (request.query['only'] === 'coordinator' ? own : all)(request, ...rest)
  return [
    ['delete', '/delete-2pc/:file', runTransaction(deps, () => ({ kind: 'delete' }))],
    ['post', '/like/:file', likePicture(deps)],
    ['post', '/upload', upload(deps)],
    ['get', '/list', large(listPictures(deps))],
    ['get', '/search/:file', searchPicture(deps)],
    ['get', '/download/:file', large(downloadPicture(deps))],
    ['delete', '/delete/:file', deletePicture(deps)],
    ['get', '/health', health(deps)],
    ['get', '/livez', livez(deps)],
    ['get', '/readyz', readyz(deps)],
    ['get', '/metrics', metrics(deps)],
    ['get', '/transactions', large(listTransactions(deps))],
    ['get', '/transactions/:id', showTransaction(deps)],
    ['get', '/participants', participants],
    ['get', '/drain', drain(deps)],
    ['get', '/backup', limitConcurrency(semaphore(MAX_BACKUPS), sendBackup(deps))],
    ['get', '/recording', (request, response) => deps.sendRecording(request, response)],
    ['get', '/events', events(deps)],
    ['get', '/trace', trace(deps)],
    ['get', '/faults', faults(deps)],
    ['get', '/about', about(deps)],
    ['post', '/nodes/:name/:command', command(deps)],
    ['get', '/picture/:file', large(showPicture(deps))],
    ['get', '/thumbnail/:file', showThumbnail(deps)],
    ['get', '/preview/:file', showPreview(deps)],
    ['get', '/', page(deps)],
  ]
}

/** The coordinator's HTTP interface. */
export function httpApp(deps: HttpDependencies): Express {
  const app = express()
  app.disable('x-powered-by')
  app.disable('etag')
  app.set('query parser', 'simple')
  app.use(assignRequestId(deps))
  app.use((request, response, next) => {
    deps.authenticate(request, response)
    next()
  })
  app.use(refuseCrossSite)
  const table = routes(deps)
  for (const [method, path, handler] of table) {
    const guards = [
      ...(path === '/upload' ? [] : [takesNoBody]),
      ...(method === 'get' ? [] : [refuseIgnoredHeaders]),
    ]
    app[method](path, ...guards, handler)
  }
  for (const path of new Set(table.map(([, each]) => each))) {
    const methods = table.filter(([, each]) => each === path).map(([method]) => method)
    const allowed = methods.flatMap((method) => (method === 'get' ? ['get', 'head'] : [method]))
    app.all(path, (_request, response) => refuseMethod(response, allowed.join(', ').toUpperCase()))
  }
  app.use(page(deps))
  app.use(onError(deps))
  return app
}

/**
 * Refuses requests that the page of another website makes the browser send (CSRF). This is done before the body is
 * read, because a form on such a page can send one here. Such a page cannot read an answer, but it could make this
 * node work. It may only have links to this node.
 */
const refuseCrossSite: RequestHandler = (request, _response, next) => {
  checkSameOriginOrLink(request)
  next()
}

const takesNoBody: RequestHandler = (request, _response, next) => {
  if (hasBody(request)) refuseBody(request).then(() => next(), next)
  else next()
}

/** For a change. Its sender would believe that a retry is safe, or that a condition protects the picture. */
const refuseIgnoredHeaders: RequestHandler = (request, _response, next) => {
  const refuse = (header: string, why: string) => {
    if (request.get(header) !== undefined)
      throw new CodedError('INVALID_ARGUMENT', `${header} ${why}`)
  }
  refuse('x-client-id', 'is for the music; here Idempotency-Key makes a retry safe')
  if (request.route.path !== '/upload') refuse('If-None-Match', 'is for uploads and reads')
  next()
}

/** Gives each request an id, or takes the one of the client. The id is in the answer and in the log. */
function assignRequestId({ log, metrics: { countRequest } }: HttpDependencies): RequestHandler {
  return (request, response, next) => {
    const given = request.get('x-request-id') ?? ''
    const id = /^[\x21-\x7e]{1,128}$/.test(given) ? given : randomUUID()
    response.setHeader('x-request-id', id)
    response.setHeader('x-content-type-options', 'nosniff')
    response.setHeader('cross-origin-resource-policy', 'same-origin')
    const began = performance.now()
    response.once('finish', () => {
      const route = routeOf(request.route)
      countRequest(request.method, route, response.statusCode, (performance.now() - began) / 1000)
      log.debug(
        { requestId: id },
        `HTTP ${request.method} ${request.originalUrl} answered ${response.statusCode}`,
      )
    })
    next()
  }
}

/** The pattern of a route, for metrics. With the whole path, each picture would add a metric. */
function routeOf(route: unknown): string {
  return typeof route === 'object' && route !== null && 'path' in route
    ? String(route.path)
    : 'unknown'
}

function onError({ log }: HttpDependencies): ErrorRequestHandler {
  return (error: unknown, request, response, _next) => {
    const { code, httpStatus: status, message } = toCoded(error)
    const requestId = response.getHeader('x-request-id')
    if (code === 'INTERNAL') {
      log.error({ err: error, requestId }, `HTTP ${request.method} failed: ${messageOf(error)}`)
    }
    // `error` is a sentence for people. Programs look at `code`, which never changes.
    const body = JSON.stringify({ error: message, code, request_id: requestId })
    send(request, response, { status, body })
  }
}

/** Express has its own error, with the status 400, for a path that it cannot decode. */
function toCoded(error: unknown): CodedError {
  if (error instanceof CodedError) return error
  const status = error instanceof Error && 'status' in error ? error.status : 500
  return status === 400
    ? new CodedError('INVALID_ARGUMENT', 'the path is not UTF-8 in percent-encoding')
    : new CodedError('INTERNAL')
}
