import type { IncomingMessage } from 'node:http'
import { CodedError } from '../errors.ts'
import { hasBody } from './response.ts'

export interface BodyLimits {
  readonly maxBytes: number
  /** The whole body must arrive within this time. */
  readonly timeoutMs: number
}

/** The body as it is. Rejects with CodedError BODY_TOO_LARGE, REQUEST_TIMEOUT or CALLER_GONE, and reads no further then. */
export function readBytes(
  request: IncomingMessage,
  { maxBytes, timeoutMs }: BodyLimits,
): Promise<Buffer> {
  const tooLarge = () => new CodedError('BODY_TOO_LARGE', `at most ${maxBytes} bytes`)
  if (Number(request.headers['content-length'] ?? 0) > maxBytes) return Promise.reject(tooLarge())
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = []
    let size = 0
    const stop = (error: CodedError | null) => {
      clearTimeout(late)
      request.off('data', take).off('end', done).off('close', gone)
      if (error === null) resolve(Buffer.concat(chunks))
      else reject(error)
    }
    const take = (chunk: Buffer) => {
      size += chunk.length
      if (size > maxBytes) stop(tooLarge())
      else chunks.push(chunk)
    }
    const done = () => stop(null)
    const gone = () => stop(new CodedError('CALLER_GONE'))
    const late = setTimeout(() => stop(new CodedError('REQUEST_TIMEOUT')), timeoutMs)
    request.on('data', take).on('end', done).on('close', gone)
    request.on('error', () => undefined) // 'close' follows
  })
}

const NO_BODY: BodyLimits = { maxBytes: 4096, timeoutMs: 5000 }
/** What HTTP libraries send when they are given nothing to send. */
const EMPTY = /^\s*(\{\s*\}|\[\s*\]|null|"")?\s*$/

/**
 * For a route that takes no body. If one were ignored, the request could change more than was asked for. Rejects with
 * CodedError INVALID_ARGUMENT, or as `readBytes` does.
 */
export async function refuseBody(request: IncomingMessage): Promise<void> {
  if (!hasBody(request)) return
  const text = String(await readBytes(request, NO_BODY))
  const [, boundary] = /boundary="?([^";]+)/i.exec(request.headers['content-type'] ?? '') ?? []
  // A multipart form without fields has only its boundaries.
  const rest =
    boundary === undefined
      ? text
      : text.replaceAll(`--${boundary}--`, '').replaceAll(`--${boundary}`, '')
  if (EMPTY.test(rest)) return
  throw new CodedError(
    'INVALID_ARGUMENT',
    'this request takes no body; parameters belong in the address, after "?"',
  )
}
