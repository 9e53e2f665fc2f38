import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import type { Completeness } from '../../recording/format.ts'
import { Dialog } from './Dialog.tsx'
import { Icon } from './Icon.tsx'
import { sendCommand } from './NodeCommands.tsx'
import { Badge, Button, Notice } from './parts.tsx'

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
      <p>
        The names of songs and pictures, the ids that clients gave to their requests, and addresses
        are in the file.
      </p>
      <label class="choice">
        <input
          type="checkbox"
          checked={replaced.value}
          onChange={({ currentTarget }) => {
            replaced.value = currentTarget.checked
          }}
        />
        Replace them by other texts
      </label>
    </Dialog>
  )
}

const CHECK_INTERVAL_MS = 2000
const CHECK_TIMEOUT_MS = 10_000

/** Asks again and again whose parts are missing. Null until the first answer. */
function useCompleteness(): Completeness | 'failed' | null {
  const answer = useSignal<Completeness | 'failed' | null>(null)
  useEffect(() => {
    let isOpen = true
    const check = async () => {
      if (!isOpen) return
      const signal = AbortSignal.timeout(CHECK_TIMEOUT_MS)
      answer.value = await fetch('./recording?show=missing', { signal })
        .then(async (response) =>
          response.ok ? ((await response.json()) as Completeness) : ('failed' as const),
        )
        .catch(() => 'failed' as const)
      setTimeout(check, CHECK_INTERVAL_MS)
    }
    void check()
    return () => {
      isOpen = false
    }
  }, [answer])
  return answer.value
}

/** Says whose parts the file would lack, and offers to start these nodes. */
function MissingNodes() {
  const completeness = useCompleteness()
  if (completeness === null) return <Notice tone="off">Asking the nodes…</Notice>
  if (completeness === 'failed') {
    return (
      <Notice tone="bad">
        No node answers this page. Start one, or save on the page of another node.
      </Notice>
    )
  }
  const { missing, fromFolder, control } = completeness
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

function nameOf(node: string): string {
  return /^\d+$/.test(node) ? `node ${node}` : node
}
