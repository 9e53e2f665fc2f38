import { ageText, clockText, countText } from '../../../common/web/model/time-format.ts'
import { Dialog } from '../../../common/web/view/Dialog.tsx'
import { Notice, UserText } from '../../../common/web/view/parts.tsx'
import { now } from '../../../common/web/view/use-now.ts'
import { connection, heard, toHere } from '../cluster.ts'

interface DoubtDialogProps {
  readonly name: string
  onClose(): void
}

/**
 * Lists the pictures that a participant keeps locked because it is in doubt, and since when. The list stays current.
 */
export function DoubtDialog({ name, onClose }: DoubtDialogProps) {
  const node = heard.value.board.nodes.get(name)
  const locks = [...(node?.locks ?? [])].sort((a, b) => a.preparedAt - b.preparedAt)
  const more = (node?.locksTotal ?? 0) - locks.length
  const isHeard = connection.value.kind === 'live' && node?.reachable !== false
  return (
    <Dialog title={`In doubt at ${name}`} wide onClose={onClose}>
      <p class="hint">
        This node voted yes on these transactions, and does not know the decision yet. It must not
        decide alone, so the pictures stay locked.
      </p>
      {node !== undefined && !isHeard && (
        <Notice tone="warn">
          This node is not heard now. This list is from {clockText(node.lastTime)}.
        </Notice>
      )}
      <div class="table-scroll">
        <table class="table">
          <thead>
            <tr>
              <th scope="col">Picture</th>
              <th scope="col">Operation</th>
              <th scope="col">In doubt since</th>
              <th scope="col">Transaction</th>
              <th scope="col">Coordinator</th>
            </tr>
          </thead>
          <tbody>
            {locks.map(({ transactionId, filename, operation, coordinator, preparedAt: since }) => (
              <tr key={transactionId}>
                <th scope="row">
                  <UserText text={filename} />
                </th>
                <td>{operation || '–'}</td>
                <td>
                  {clockText(since)}
                  {isHeard && `, ${ageText(now.value - toHere(name, since))}`}
                </td>
                <td>
                  <code>{transactionId}</code>
                </td>
                <td>{coordinator || '–'}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {locks.length === 0 && <p class="empty">No picture is locked any more.</p>}
      {more > 0 && <p class="hint">And {countText(more)} more.</p>}
    </Dialog>
  )
}
