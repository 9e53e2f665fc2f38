import { nodeListText } from '../../../common/list-text.ts'
import { Confirm } from '../../../common/web/view/Dialog.tsx'
import { UserText } from '../../../common/web/view/parts.tsx'
import { participantNames } from '../cluster.ts'
import { distinct } from '../model/shelf.ts'
import { ask } from '../requests.ts'
import { Copies } from './Copies.tsx'
import type { Deletion } from './dialogs.ts'

/** Shows the bytes that would be deleted, and asks. */
export function DeleteDialog({ picture, node, onClose }: Deletion & { onClose(): void }) {
  const { name, copies } = picture
  const seen = copies.filter((copy) => node === null || copy.node === node)
  const isLast = copies.filter(({ etag }) => etag === seen[0]?.etag).length === 1
  const aim =
    node === null
      ? { kind: 'delete' as const, nodes: null }
      : { kind: 'remove' as const, nodes: [node] }
  return (
    <Confirm
      title={node === null ? 'Delete this picture?' : 'Delete this copy?'}
      act={node === null ? 'Delete from all nodes' : `Delete from ${node}`}
      danger
      onConfirm={() => ask({ ...aim, filename: name, file: null, seen })}
      onClose={onClose}
    >
      <p>
        <strong>
          <UserText text={name} />
        </strong>
      </p>
      <Copies name={name} copies={seen} areAll={seen.length === copies.length} />
      {node === null ? (
        <p>
          {distinct(seen).length > 1 && 'The nodes have different pictures with this name. '}
          Two-phase commit: the coordinator asks {nodeListText(participantNames())} to vote. If all
          say yes, the picture is deleted from all of them, otherwise from none.
        </p>
      ) : (
        <p>
          {isLast && <strong>This is the last copy that the page knows of. </strong>}
          It is deleted from {node} alone, without a transaction.
        </p>
      )}
    </Confirm>
  )
}
