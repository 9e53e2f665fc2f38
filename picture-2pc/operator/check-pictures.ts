import type { Inventory } from '../../common/operator/maintenance.ts'
import type { Participants } from '../coordinator/participants.ts'
import { toCodedError } from '../shell/reason.ts'
import { bytesFrom } from './copy.ts'
import type { ParticipantDescription } from './description.ts'
import { checkEach, checksumsIn } from './local-pictures.ts'

/** Compares pictures of a participant with their checksums, and adds the result. `only` null: all of them. */
export async function checkPictures(
  inventory: Inventory,
  peers: Participants,
  participant: ParticipantDescription,
  only: ReadonlySet<string> | null,
): Promise<ParticipantDescription> {
  const { name, process, directory, content } = participant
  const wanted = (content?.state.pictures ?? []).filter(([filename]) => only?.has(filename) ?? true)
  const checked = (done: number, all: number) =>
    inventory.progress(`checked ${done} of ${all} pictures on ${name}`)
  let files = new Map<string, string>()
  try {
    if (process === 'answers') {
      const [source] = peers.sources([name]).map(bytesFrom)
      const check = async ([filename, { blob, sha256 }]: (typeof wanted)[number]) => {
        try {
          for await (const _ of source?.({ filename, sha256 }) ?? []);
        } catch (error) {
          const { code } = toCodedError(error)
          if (code === 'DAMAGED_PICTURE') return
          // A picture that a client has deleted meanwhile is not damaged.
          if (code !== 'PICTURE_NOT_FOUND') throw error
        }
        files.set(blob, sha256)
      }
      await checkEach(wanted, check, checked)
    } else if (directory === null || participant.isStalled) return participant
    else files = await checksumsIn(directory, only && wanted.map(([, { blob }]) => blob), checked)
  } catch (error) {
    const checkFailure = toCodedError(error).message
    return { ...participant, content: content && { ...content, checkFailure } }
  }
  const damaged = wanted
    .filter(([, { blob, sha256 }]) => files.get(blob) !== sha256)
    .map(([filename]) => filename)
    .sort()
  return { ...participant, files: only ? null : files, content: content && { ...content, damaged } }
}
