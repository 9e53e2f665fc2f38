import { useSignal } from '@preact/signals'
import type { Completeness } from '../../recording/format.ts'
import { Dialog } from './Dialog.tsx'
import { Icon } from './Icon.tsx'
import { nameOf, sendCommand } from './NodeCommands.tsx'
import { Badge, Button, Notice } from './parts.tsx'
import { useFetched } from './use-fetched.ts'
import { now } from './use-now.ts'

/** Says that the nodes record what happens, and saves it. */
export function Recording() {
  const isOpen = useSignal(false)
  const open = (yes: boolean) => () => {
    isOpen.value = yes
  }
  return (
    <div class="recording">
      <Badge tone="bad" icon="circle">
        Recording
      </Badge>
      <Button icon="download" onClick={open(true)}>
        Save what happened
      </Button>
      {isOpen.value && <SaveDialog onClose={open(false)} />}
    </div>
  )
}

function SaveDialog({ onClose }: { onClose(): void }) {
  const replaced = useSignal(false)
  const save = (
    <a
      class="button primary"
      href={`./recording?filename=long${replaced.value ? '&texts=replaced' : ''}`}
      download=""
      onClick={onClose}
    >
      <Icon name="download" />
      Save
    </a>
  )
  return (
    <Dialog title="Save what happened" foot={save} onClose={onClose}>
      <p>
        You get one file with everything that the nodes have recorded. Open it in{' '}
        <a href="./lab">the lab</a> to see it again.
      </p>
      <div role="status" data-testid="completeness">
        <MissingNodes />
      </div>
      <p>The file contains the names of songs and pictures, the ids of requests, and addresses.</p>
      <label class="choice">
        <input
          type="checkbox"
          checked={replaced.value}
          onChange={({ currentTarget }) => {
            replaced.value = currentTarget.checked
          }}
        />
        Replace these names, ids and addresses in the file
      </label>
    </Dialog>
  )
}

const CHECK_INTERVAL_MS = 2000

/** Says whose parts the file would lack, and offers to start these nodes. */
function MissingNodes() {
  const completeness = useFetched(
    './recording?show=missing',
    Math.floor(now.value / CHECK_INTERVAL_MS),
  )
  if (completeness === undefined) return <Notice tone="off">Asking the nodes…</Notice>
  if (completeness === null) {
    return (
      <Notice tone="bad">
        No node answers this page. Start one, or save on the page of another node.
      </Notice>
    )
  }
  const { missing, fromFolder, control } = completeness as Completeness
  const start = (node: string) =>
    control && (
      <Button subject={node} onClick={() => void sendCommand(node, 'start')}>
        Start {nameOf(node)}
      </Button>
    )
  return (
    <>
      {missing.length === 0 && <Notice tone="good">The file has the part of every node.</Notice>}
      {missing.map((node) => (
        <Notice key={node} tone="warn">
          <p>
            <strong>The part of {nameOf(node)} is missing</strong>, because that node does not
            answer or does not record. If it is dead, start it before you save: its part is on its
            disk.
          </p>
          {start(node)}
        </Notice>
      ))}
      {fromFolder.map((node) => (
        <Notice key={node} tone="off">
          <p>
            The part of {nameOf(node)} is read from its folder, because that node does not answer.
          </p>
          {start(node)}
        </Notice>
      ))}
    </>
  )
}
