import { Dialog } from '../../../common/web/view/Dialog.tsx'

const CLICKS = [
  ['A computer that runs', 'see its state; turn it off, cut it off, freeze it, and more'],
  ['A sleeping computer', 'wake it'],
  ['The number before a disk', 'see the state of that computer, also while it sleeps'],
  ['A line', 'cut it, or mend it'],
  ['A message', 'read its fields; make it disappear, slow it down, or double it'],
  ['A lamp', 'read what the promise means'],
  ['A chapter, or a mark above the slider', 'go to that moment'],
  ['A line of “What happened”', 'go back to that moment'],
] as const

const KEYS = [
  ['Space', 'play or pause'],
  ['← →', 'go to the previous or the next event'],
  ['C', 'send the request of a client: a new song, or a delete'],
  ['R', 'turn the leader off and on again'],
  ['A', 'let the time of all computers run out at once'],
  ['B', 'wake all sleeping computers'],
  ['Tab, then Enter', 'reach and click everything without a mouse'],
  ['?', 'open this help'],
] as const

export function Help({ close }: { readonly close: () => void }) {
  return (
    <Dialog title="What you can do here" wide testId="help" onClose={close}>
      <div class="help">
        <Rows rows={CLICKS} head="Click" />
        <Rows rows={KEYS} head="Press" />
      </div>
    </Dialog>
  )
}

interface RowsProps {
  readonly head: string
  readonly rows: readonly (readonly [string, string])[]
}

function Rows({ head, rows }: RowsProps) {
  return (
    <table class="table">
      <thead>
        <tr>
          <th scope="col">{head}</th>
          <th scope="col">to</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(([what, does]) => (
          <tr key={what}>
            <td>{what}</td>
            <td>{does}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}
