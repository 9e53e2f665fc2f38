// The two ways in which a playlist reaches the page: it is dropped, or chosen.
import { signal } from '@preact/signals'
import { useRef } from 'preact/hooks'
import { Button } from '../../../common/web/view/parts.tsx'
import { toast } from '../../../common/web/view/Toasts.tsx'
import { load } from '../loader.ts'
import { PlaylistDialog } from './PlaylistDialog.tsx'

/** The file that the viewer looks at before it is loaded. Each one gets a new number. */
const offered = signal<{ readonly file: File; readonly number: number } | null>(null)
const dragging = signal(false)

function offer([file, ...more]: readonly File[]): void {
  if (file === undefined) return
  if (load.peek()?.running === true) toast('warn', 'Another playlist is still being loaded.')
  else if (more.length > 0) toast('warn', 'Drop one playlist at a time.')
  else offered.value = { file, number: (offered.peek()?.number ?? 0) + 1 }
}

/** Takes a file that is dropped anywhere on the page. Call it once. */
export function acceptDrops(onDrop: () => void): void {
  const hasFiles = (event: DragEvent) => event.dataTransfer?.types.includes('Files') === true
  addEventListener('dragover', (event) => {
    if (!hasFiles(event)) return
    event.preventDefault()
    dragging.value = true
  })
  addEventListener('dragleave', (event) => {
    if (event.relatedTarget === null) dragging.value = false
  })
  addEventListener('drop', (event) => {
    if (!hasFiles(event)) return
    event.preventDefault()
    dragging.value = false
    onDrop()
    offer([...(event.dataTransfer?.files ?? [])])
  })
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
export function OfferedPlaylist() {
  const current = offered.value
  const close = () => {
    offered.value = null
  }
  return (
    <>
      {dragging.value && <p class="playlist-drop">Drop a playlist: CSV, M3U or text</p>}
      {current !== null && (
        <PlaylistDialog key={current.number} file={current.file} onClose={close} />
      )}
    </>
  )
}
