import type { RequestListener, ServerResponse } from 'node:http'
import { CodedError, toCodedError } from '../../common/errors.ts'
import { send } from '../../common/http/response.ts'
import { checkHost, checkSameOriginOrLink } from '../../common/http/same-origin.ts'
import type { Logger } from '../../common/process/logger.ts'
import type { Exchange, Half, HalfName } from './half.ts'
import { Refusal, responseOf } from './refusal.ts'

/** The halves that this `start` runs. */
export type Halves = ReadonlyMap<HalfName, Half>

/** Where each half is, at the address of a listener. */
export const ROOTS: Readonly<Record<HalfName, string>> = { music: '/', pictures: '/pictures/' }

/** What the callers of a listener may do. Both functions throw the error that the caller gets. */
export interface Rights {
  /** Whether browsers trust the address of the listener. */
  readonly isSecureContext: boolean
  admit?(exchange: Pick<Exchange, 'request' | 'response'>): void
  /** Answers everything but the files of a page. */
  answer(half: Half, exchange: Exchange): Promise<void>
}

const PAGE_FILE = /^\/(lab|assets\/\w[\w.-]*)?$/

/** What both listeners do: they check Host and Origin, find the half, and serve its page. */
export function listener(halves: Halves, rights: Rights, log: Logger): RequestListener {
  return (request, response) => {
    const gone = new AbortController()
    response.once('close', () => response.writableFinished || gone.abort())
    const [path = '', ...query] = (request.url ?? '').split('?')
    const exchange = {
      request,
      response,
      path,
      query: new URLSearchParams(query.join('?')),
      signal: gone.signal,
    }
    route(halves, rights, exchange).catch((error: unknown) => {
      if (response.headersSent || gone.signal.aborted) return void response.destroy()
      const known = error instanceof Refusal ? error : toCodedError(error, log)
      send(request, response, responseOf(known))
    })
  }
}

async function route(halves: Halves, rights: Rights, whole: Exchange): Promise<void> {
  const { request, response } = whole
  checkHost(request.headers)
  rights.admit?.(whole)
  const name = whole.path.startsWith(ROOTS.pictures) ? 'pictures' : 'music'
  const half = halves.get(name)
  if (whole.path === '/pictures' || (whole.path === '/' && half === undefined)) {
    return redirect(response, ROOTS.pictures)
  }
  if (half === undefined || !whole.path.startsWith('/')) throw new CodedError('NO_ROUTE')
  const exchange = { ...whole, path: whole.path.slice(ROOTS[name].length - 1) }
  if (isRead(exchange) && PAGE_FILE.test(exchange.path))
    return half.servePage(exchange, rights.isSecureContext)
  checkSameOriginOrLink(request)
  await rights.answer(half, exchange)
}

export function isRead({ request: { method } }: Exchange): boolean {
  return method === 'GET' || method === 'HEAD'
}

/** For `GET /about`: where the page of the other half is. Null if it does not run. */
export function otherPage(halves: Halves, { name }: Half): string | null {
  const other = name === 'music' ? 'pictures' : 'music'
  return halves.has(other) ? ROOTS[other] : null
}

function redirect(response: ServerResponse, location: string): void {
  response.writeHead(307, { location, 'content-length': 0 }).end()
}
