import type { IncomingMessage } from 'node:http'
import { CodedError } from '../../../common/errors.ts'

export interface BodyLimits {
  readonly maxBytes: number
  /** The whole body must arrive within this time. */
  readonly timeoutMs: number
}

/**
 * Reads the JSON in the body of a request. Rejects with CodedError NOT_JSON, BODY_TOO_LARGE, REQUEST_TIMEOUT,
 * INVALID_ARGUMENT or CALLER_GONE. The rest of the body is not read then.
 */
export async function readJson(request: IncomingMessage, limits: BodyLimits): Promise<unknown> {
  checkType(request)
  const bytes = await readBytes(request, limits)
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes))
  } catch {
    throw new CodedError('INVALID_ARGUMENT', 'the body is no JSON in UTF-8')
  }
}

/**
 * Accepts only JSON. The page of another website cannot send this type, because the browser would ask this server for
 * permission first.
 */
function checkType({ headers }: IncomingMessage): void {
  const [type, ...parameters] = (headers['content-type'] ?? '').toLowerCase().split(';')
  const known = parameters.every((each) => /^\s*charset\s*=\s*"?utf-8"?\s*$/.test(each))
  const encoding = headers['content-encoding'] ?? 'identity'
  if (type?.trim() !== 'application/json' || !known || encoding !== 'identity') {
    throw new CodedError('NOT_JSON')
  }
}

/** The body as it is. Rejects as `readJson` does. */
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
