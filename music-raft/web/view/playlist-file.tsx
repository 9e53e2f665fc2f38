// The two ways in which a playlist reaches the page: it is dropped, or chosen.
import { signal } from '@preact/signals'
import { useRef } from 'preact/hooks'
import { DropZone } from '../../../common/web/view/DropZone.tsx'
import { Button } from '../../../common/web/view/parts.tsx'
import { toast } from '../../../common/web/view/Toasts.tsx'
import { load } from '../loader.ts'
import { PlaylistDialog } from './PlaylistDialog.tsx'

/** The file that the viewer looks at before it is loaded. Each one gets a new number. */
const offered = signal<{ readonly file: File; readonly number: number } | null>(null)

function offer([file, ...more]: readonly File[]): void {
  if (file === undefined) return
  if (load.peek()?.running === true) toast('warn', 'Another playlist is still being loaded.')
  else if (more.length > 0) toast('warn', 'Drop one playlist at a time.')
  else offered.value = { file, number: (offered.peek()?.number ?? 0) + 1 }
}

export function ChoosePlaylist() {
  const input = useRef<HTMLInputElement>(null)
  return (
    <>
      <Button icon="upload" onClick={() => input.current?.click()}>
        Load a playlist
      </Button>
      <input
        ref={input}
        type="file"
        hidden
        onChange={({ currentTarget }) => {
          offer([...(currentTarget.files ?? [])])
          currentTarget.value = ''
        }}
      />
    </>
  )
}

/** What lies above the page while a file is dragged, and after it was dropped. */
export function OfferedPlaylist({ onDrop }: { onDrop(): void }) {
  const current = offered.value
  const close = () => {
    offered.value = null
  }
  const take = ({ files }: DataTransfer) => {
    onDrop()
    offer([...files])
  }
  return (
    <>
      <DropZone title="Drop a playlist" take={take}>
        CSV, M3U or text
      </DropZone>
      {current !== null && (
        <PlaylistDialog key={current.number} file={current.file} onClose={close} />
      )}
    </>
  )
}
