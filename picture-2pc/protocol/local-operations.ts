import { hasSpaceFor, type Operation, type Refusal, type Space } from './messages.ts'
import type { LocalOperation, ParticipantOutput } from './participant-io.ts'
import type { ParticipantState } from './participant-state.ts'
import type { PictureRecord } from './pictures.ts'

/**
 * An upload, a delete or a like on this node alone, without a transaction. It is refused while the picture is locked.
 * Returns the record to force, if there is one, and the outputs that follow it.
 */
export function localOperation(
  input: LocalOperation,
  { locks, resource: pictures }: ParticipantState,
  space: Space,
): { readonly record: PictureRecord | null; readonly outputs: readonly ParticipantOutput[] } {
  const { callId, filename, kind } = input
  let reason: Refusal | null = pictures.refusal(filename, input)
  if (!hasSpaceFor(input, space)) reason = 'DISK_FULL'
  if (locks.has(filename)) reason = 'PICTURE_LOCKED'
  if (reason === 'PICTURE_NOT_FOUND') {
    return { record: null, outputs: [{ kind: 'done', callId, success: false, likes: 0 }] }
  }
  if (reason !== null) {
    const discard =
      kind === 'upload' ? [{ kind: 'discard', blob: input.picture.blob } as const] : []
    return { record: null, outputs: [...discard, { kind: 'refuse', callId, reason }] }
  }
  const operation: Operation = kind === 'upload' ? { kind, ...input.picture } : { kind }
  const { likes, replaces } = pictures.report({ filename, operation })
  const replaced = replaces && { replaced: replaces }
  return {
    record:
      kind === 'upload'
        ? { type: kind, filename, picture: { ...input.picture, likes } }
        : { type: kind, filename },
    outputs: [
      { kind: 'done', callId, success: true, likes: kind === 'delete' ? 0 : likes, ...replaced },
    ],
  }
}
