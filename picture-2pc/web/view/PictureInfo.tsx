import { useEffect, useRef } from 'preact/hooks'
import { countText } from '../../../common/web/model/time-format.ts'
import { server } from '../../../common/web/server.ts'
import { Icon } from '../../../common/web/view/Icon.tsx'
import { Button, Fact, NodeTag } from '../../../common/web/view/parts.tsx'
import { useKeptFocus } from '../../../common/web/view/use-kept-focus.ts'
import { downloadUrl } from '../api.ts'
import { participantNames } from '../cluster.ts'
import { touch } from '../gallery.ts'
import type { Picture } from '../model/shelf.ts'
import { bytesText } from '../model/words.ts'
import { route } from '../navigation.ts'
import { toDelete } from './dialogs.ts'
import { HELD_WORDS, heldBy } from './Tile.tsx'

/** The facts of a picture, and which nodes hold it. */
export function PictureInfo({ picture }: { readonly picture: Picture }) {
  const { name, likes, size, uploadedAt } = picture
  useEffect(() => {
    // If the picture was just added, only its name and its nodes are known. The rest is fetched now.
    if (size === null) touch([], true)
  }, [name, size])
  const box = useRef<HTMLElement>(null)
  useKeptFocus(box)
  return (
    <section ref={box} tabIndex={-1} class="picture-info" aria-label="About this picture">
      <dl class="picture-facts">
        <Fact name="Name" value={name} />
        <Fact name="Likes" value={countText(likes)} />
        <Fact name="Size" value={size === null ? '–' : bytesText(size)} />
        <Fact
          name="Stored"
          value={uploadedAt === '' ? '–' : new Date(uploadedAt).toLocaleString()}
        />
      </dl>
      <ul class="copies">
        {participantNames().map((node, place) => (
          <Copy key={node} picture={picture} node={node} place={place} />
        ))}
      </ul>
      {mayRemove() && (
        <p class="hint">
          Deleting from one node alone is not a transaction. After that, “delete from all nodes”
          aborts, because that node votes no.
        </p>
      )}
    </section>
  )
}

/** Making the nodes differ is an experiment, which has no place in the gallery. */
function mayRemove(): boolean {
  return route.value.view !== 'gallery' && !server.value.isGuest
}

interface CopyProps {
  readonly picture: Picture
  readonly node: string
  readonly place: number
}

function Copy({ picture, node, place }: CopyProps) {
  const { name, copies } = picture
  const differs = copies.some((copy) => copy.node === node && copy.etag !== copies[0]?.etag)
  const held = heldBy(picture, node)
  return (
    <li class="copy">
      <NodeTag name={node} place={place + 1} />
      <span class="copy-words">
        {differs && held === 'yes' ? 'holds other bytes' : HELD_WORDS[held]}
      </span>
      {held === 'yes' && !server.value.isGuest && (
        <a
          class="button quiet icon-only"
          href={downloadUrl(name, node)}
          download={name}
          aria-label={`Download the copy of ${node}`}
          title={`Download the copy of ${node}`}
        >
          <Icon name="download" />
        </a>
      )}
      {held === 'yes' && mayRemove() && (
        <Button
          kind="quiet"
          icon="trash"
          label={`Delete from ${node} only`}
          onClick={() => {
            toDelete.value = { picture, node }
          }}
        />
      )}
    </li>
  )
}
