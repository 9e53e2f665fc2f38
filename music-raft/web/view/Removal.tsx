import { signal } from '@preact/signals'
import { Confirm } from '../../../common/web/view/Dialog.tsx'
import { UserText } from '../../../common/web/view/parts.tsx'
import type { Track } from '../../queue/track.ts'
import { change } from '../writer.ts'

const asked = signal<Track | null>(null)

export function askToRemove(track: Track): void {
  asked.value = track
}

/** Asks before a track is removed, because its votes and its place cannot be brought back. */
export function Removal() {
  const track = asked.value
  if (track === null) return null
  return (
    <Confirm
      title="Remove this song?"
      act="Remove"
      danger
      onConfirm={() => remove(track)}
      onClose={() => {
        asked.value = null
      }}
    >
      <p>
        <b>
          <UserText text={track.title || track.id} />
        </b>{' '}
        leaves the queue for everybody, and loses its votes.
      </p>
    </Confirm>
  )
}

function remove({ id, title }: Track): void {
  void change({ rpc: 'RemoveTrack', body: { id }, words: 'Remove', subject: title || id })
}
