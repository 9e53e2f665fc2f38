import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { join } from 'node:path'
import serveStatic, { type ServeStaticOptions } from 'serve-static'
import { CodedError, messageOf } from '../errors.ts'

/**
 * The content security policy of a page. Everything must come from the process that serves the page. Scripts and styles in
 * the page itself only work if `inline` has their hash. The page can also call the origins in `connect`.
 */
const policy = (inline: string, connect: readonly string[] = []) =>
  [
    "default-src 'none'",
    `script-src 'self'${inline}`,
    `style-src 'self'${inline}`,
    "img-src 'self' blob: data:",
    "font-src 'self'",
    ["connect-src 'self'", ...connect.filter((origin) => HOST_SOURCE.test(origin))].join(' '),
    "manifest-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ')

/** The origins that a policy can name. It has no syntax for IPv6 addresses. */
const HOST_SOURCE = /^https?:\/\/[a-z0-9.-]+(:\d+)?$/

const FORBIDDEN = [
  'camera',
  'display-capture',
  'geolocation',
  'microphone',
  'midi',
  'payment',
  'usb',
]

const OPENER_POLICY = 'cross-origin-opener-policy'
const HEADERS = {
  'cross-origin-resource-policy': 'same-origin',
  'permissions-policy': FORBIDDEN.map((feature) => `${feature}=()`).join(', '),
  // With `no-referrer`, a browser would hide the origin of the page's own calls.
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
} as const

/** The build puts the pages beside the compiled sources. */
const WEB = join(import.meta.dirname, '../../web')

/** Answers a GET or HEAD with a file of the page. If there is none, it writes nothing and calls `otherwise`. */
export type Pages = (
  request: IncomingMessage,
  response: ServerResponse,
  otherwise: (error: CodedError) => void,
  /** False: the page goes to another machine without TLS. Browsers then report an opener policy as an error. */
  isSecureContext?: boolean,
) => void

/**
 * Serves the built page of this name at `/`, with its files, and the lab at `/lab`. The page may call the origins in
 * `connect`.
 */
export function pages(
  name: 'raft' | 'pictures',
  connect: readonly string[] = [],
  web = WEB,
): Pages {
  const root = join(web, name)
  const page = folder(root, { index: 'index.html' }, () => policy('', connect))
  const lab = folder(join(web, 'lab'), { index: false, extensions: ['html'] }, inlinePolicy)
  return (request, response, otherwise, isSecureContext = true) => {
    if (isSecureContext) response.setHeader(OPENER_POLICY, 'same-origin')
    const serve = /^\/lab(\?|$)/.test(request.url ?? '') ? lab : page
    serve(request, response, (error: unknown) => {
      if (response.headersSent) return void response.destroy()
      response.removeHeader(OPENER_POLICY)
      if (error !== undefined) otherwise(coded(error))
      else
        otherwise(new CodedError(request.url === '/' && !existsSync(root) ? 'NO_PAGE' : 'NO_ROUTE'))
    })
  }
}

/** Serves the files of a folder, each with its policy. */
function folder(
  root: string,
  options: Pick<ServeStaticOptions, 'index' | 'extensions'>,
  policyOf: (path: string) => string,
) {
  return serveStatic(root, {
    ...options,
    dotfiles: 'ignore',
    redirect: false,
    acceptRanges: false,
    cacheControl: false,
    setHeaders: (response: ServerResponse, path: string) => {
      for (const [header, value] of Object.entries(HEADERS)) response.setHeader(header, value)
      response.setHeader('content-security-policy', policyOf(path))
      response.setHeader('cache-control', cacheControl(path.startsWith(join(root, 'assets/'))))
    },
  })
}

/** The policy of a page that has its script and styles in itself. It allows these and no others. */
function inlinePolicy(path: string): string {
  const inline = readFileSync(path, 'utf8').matchAll(/<(script|style)[^>]*>(.*?)<\/\1>/gs)
  const hashes = [...inline].map(
    ([, , text = '']) => ` 'sha256-${createHash('sha256').update(text).digest('base64')}'`,
  )
  return policy(hashes.join(''))
}

/** The error for the client. The status 412 comes from headers like If-Match, everything else from the disk. */
function coded(error: unknown): CodedError {
  const failed = error instanceof Error && 'status' in error && error.status === 412
  return failed
    ? new CodedError('INVALID_ARGUMENT', 'the precondition does not hold')
    : new CodedError('INTERNAL', messageOf(error))
}

/**
 * A file with a hash in its name never changes, so browsers may cache it. They revalidate the page itself each time.
 */
function cacheControl(isHashed: boolean): string {
  return isHashed ? 'public, max-age=31536000, immutable' : 'no-cache'
}
