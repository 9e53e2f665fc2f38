import type { IncomingMessage, ServerResponse } from 'node:http'
import { checkHost } from '../../../common/http/same-origin.ts'
import type { RaftConfig } from '../config.ts'

/** What the page of another node may ask for, so that it can go on when its own node dies. */
const SHARED = /^\/(events|trace|faults|writes|api\/queue\/[A-Za-z]+)$/

/** No header that carries a token is allowed, and neither are the credentials that a browser keeps. */
const PREFLIGHT = {
  'access-control-allow-headers': [
    ...['content-type', 'last-event-id', 'x-node', 'x-consistency', 'x-answer'],
    ...['x-client-id', 'x-request-id', 'x-first-tried-ms'],
  ].join(', '),
  'access-control-max-age': '600',
} as const

/** The origins of the pages of this cluster's nodes. */
export function pageOrigins({ PAGES }: Pick<RaftConfig, 'PAGES'>): readonly string[] {
  return [...new Set(PAGES.map(({ url }) => new URL(url).origin))]
}

/**
 * Cross-origin resource sharing (CORS). If one of these origins asks for the queue, the events or a trace, this lets it read the
 * response, and returns true. It may also read a refusal: from a 401 it learns that this node is alive.
 */
export function shareWith(
  origins: readonly string[],
  path: string,
  { headers }: IncomingMessage,
  response: ServerResponse,
): boolean {
  const { origin } = headers
  if (origin === undefined || !origins.includes(origin) || !SHARED.test(path)) return false
  checkHost(headers)
  response.setHeader('access-control-allow-origin', origin)
  response.setHeader('access-control-expose-headers', 'x-leader, x-cluster-id, x-applied-index')
  response.setHeader('vary', 'origin')
  return true
}

/** A browser asks this before it sends a call to another origin. It sends no token with it. */
export function answerPreflight(response: ServerResponse): void {
  response.writeHead(204, PREFLIGHT).end()
}
