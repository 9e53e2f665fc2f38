import type { IncomingMessage } from 'node:http'
import { CodedError } from '../../../common/errors.ts'
import { type BodyLimits, readBytes } from '../../../common/http/body.ts'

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
