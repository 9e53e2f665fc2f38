import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { isIP } from 'node:net'
import { CodedError } from '../errors.ts'
import { ownCertificates } from '../tls/own.ts'

const PORT = /:\d{1,5}$/

/**
 * Refuses a request whose `Host` is a name that anybody could register. A foreign website can let its own name point to
 * this machine (DNS rebinding). The browser then takes this server for that website, and lets its pages read every
 * response. Only the name in `Host` shows this. The names in the certificate of this process are allowed. Throws
 * CodedError FOREIGN_PAGE.
 */
export function checkHost({ host }: IncomingHttpHeaders): void {
  // Browsers always name the host, so a request without one comes from no page.
  if (host === undefined || isOwnName(host)) return
  const own = ownCertificates()
  if (own?.has(host.replace(PORT, ''))) return
  const names = own === null ? 'a name without dots' : 'a name in the certificate of this node'
  throw new CodedError('FOREIGN_PAGE', `Host must be an IP address, localhost or ${names}`)
}

/**
 * Does the same, and also refuses every request that comes from the page of another website. Such a page cannot read
 * the response, but the request would have its effect. So this is for requests that change something or take a permit.
 * Throws CodedError FOREIGN_PAGE.
 */
export function checkSameOrigin(headers: IncomingHttpHeaders): void {
  checkHost(headers)
  const { host, origin } = headers
  const site = headers['sec-fetch-site']
  if (origin !== undefined && hostOf(origin) !== host?.toLowerCase()) {
    throw new CodedError('FOREIGN_PAGE', 'the Origin is another')
  }
  if (site === 'cross-site' || site === 'same-site') {
    throw new CodedError('FOREIGN_PAGE', `Sec-Fetch-Site is ${site}`)
  }
}

/** Like `checkSameOrigin`, but the page of another website may have links to this server. */
export function checkSameOriginOrLink({
  method,
  headers,
}: Pick<IncomingMessage, 'method' | 'headers'>): void {
  const isRead = method === 'GET' || method === 'HEAD'
  // Browsers send this header, and programs do not.
  const { 'sec-fetch-dest': destination = 'document' } = headers
  if (isRead && destination === 'document') checkHost(headers)
  else checkSameOrigin(headers)
}

/** Nobody can register a name without dots, or one under `localhost` or `internal`. */
function isOwnName(host: string): boolean {
  const name = host.toLowerCase().replace(PORT, '')
  if (name.startsWith('[') && name.endsWith(']')) return isIP(name.slice(1, -1)) === 6
  return isIP(name) === 4 || /^([a-z0-9_.-]+\.(localhost|internal)|[a-z0-9_-]{1,63})$/.test(name)
}

function hostOf(origin: string): string | null {
  try {
    return new URL(origin).host
  } catch {
    return null
  }
}
