import { useSignal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import { server } from '../../../common/web/server.ts'
import { Icon } from '../../../common/web/view/Icon.tsx'
import { toast } from '../../../common/web/view/Toasts.tsx'
import { facts } from '../cluster.ts'
import { droppedFiles } from '../dropped-files.ts'
import { bytesText } from '../model/words.ts'
import { ask } from '../requests.ts'

/** What the gallery can show. An iPhone that is asked for these converts its HEIC photos. */
const SHOWN_FORMATS = 'image/jpeg,image/png,image/gif,image/webp,image/avif'

/** A button to choose pictures. It also takes those that are dropped anywhere on the page. `nodes` as in `Change`. */
export function Upload({ nodes }: { readonly nodes: readonly string[] | null }) {
  const { isGuest } = server.value
  const obstacle = nodes?.length === 0 ? 'No node is chosen.' : null
  const take = (files: Iterable<File>) => {
    if (obstacle !== null) return toast('bad', `Nothing was uploaded. ${obstacle}`)
    for (const file of files)
      ask({ kind: 'upload', filename: file.name, nodes, file, seen: [] }, isGuest)
  }
  const isOver = useDropped(take)
  const most = facts.value.maxPictureBytes
  const where = nodes === null ? 'on all nodes or on none' : `on ${nodes.join(', ')} only`
  const terms = `Each is stored ${where}${most === null ? '' : `, and may have ${bytesText(most)}`}.`
  return (
    <>
      <label class="button primary upload" title={obstacle ?? `Choose pictures. ${terms}`}>
        <Icon name="upload" />
        Upload
        <input
          class="file-input"
          type="file"
          multiple
          accept={isGuest ? SHOWN_FORMATS : undefined}
          disabled={obstacle !== null}
          data-testid="file-input"
          onChange={({ currentTarget: input }) => {
            take(input.files ?? [])
            input.value = ''
          }}
        />
      </label>
      {isOver && (
        <div class="drop" data-testid="drop-zone">
          <Icon name="upload" />
          <strong>Drop pictures or folders</strong>
          {obstacle ?? terms}
        </div>
      )}
    </>
  )
}

/** Takes files that are dropped anywhere on the page. Returns true while the user holds files over the page. */
function useDropped(take: (files: readonly File[]) => void): boolean {
  const isOver = useSignal(false)
  const latest = useRef(take)
  latest.current = take
  useEffect(() => {
    const end = new AbortController()
    const listener = (event: DragEvent) => {
      const { type, dataTransfer, relatedTarget } = event
      if (dataTransfer?.types.includes('Files') !== true) return
      event.preventDefault()
      isOver.value = type === 'dragover' || (type === 'dragleave' && relatedTarget !== null)
      if (type !== 'drop') return
      droppedFiles(dataTransfer).then(latest.current, ({ message }: Error) =>
        toast('bad', `Nothing was uploaded. ${message}`),
      )
    }
    for (const type of ['dragover', 'dragleave', 'drop'] as const) {
      addEventListener(type, listener, { signal: end.signal })
    }
    return () => end.abort()
  }, [isOver])
  return isOver.value
}
