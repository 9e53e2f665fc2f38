import { createHash } from 'node:crypto'
import { type Operation, parametersOf } from '../../protocol/messages.ts'

/**
 * What a request with an Idempotency-Key asks for. A retry must have the same fingerprint. Logs and backups hold it, so
 * it is short, and that of a released operation never changes.
 */
export function fingerprintOf(filename: string, operation: Operation): string {
  let text = `${operation.kind} ${filename}`
  if (operation.kind === 'upload') text += ` ${operation.sha256}${operation.onlyNew ? ' new' : ''}`
  // No picture name contains a slash.
  if (operation.ifMatch !== undefined) text += `/if ${hashOf(String(operation.ifMatch))}`
  const parameters = parametersOf(operation)
  return parameters === '' ? text : `${text}/with ${hashOf(parameters)}`
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('base64url')
}
