import { nodeListText } from '../../../common/list-text.ts'
import { server } from '../../../common/web/server.ts'
import { uuid } from '../../../common/web/uuid.ts'
import { DropZone } from '../../../common/web/view/DropZone.tsx'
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
  const refuse = (why: string) => toast('bad', `Nothing was uploaded. ${why}`)
  const take = (files: Iterable<File>) => {
    if (obstacle !== null) return refuse(obstacle)
    const batch = uuid()
    for (const file of files)
      ask({ kind: 'upload', filename: file.name, nodes, file, seen: [] }, isGuest, batch)
  }
  const takeDropped = (dropped: DataTransfer) =>
    droppedFiles(dropped).then(take, ({ message }: Error) => refuse(message))
  const most = facts.value.maxPictureBytes
  const where = nodes === null ? 'on all nodes or on none' : `on ${nodeListText(nodes)} only`
  const terms = `Each file is stored ${where}.${most === null ? '' : ` The limit is ${bytesText(most)} a file.`}`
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
      <DropZone title="Drop pictures or folders" take={takeDropped}>
        {obstacle ?? terms}
      </DropZone>
    </>
  )
}
