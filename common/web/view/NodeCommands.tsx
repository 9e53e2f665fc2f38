import { useSignal } from '@preact/signals'
import { processes, server } from '../server.ts'
import { Dialog } from './Dialog.tsx'
import { Button } from './parts.tsx'
import { toast } from './Toasts.tsx'

interface NodeCommandsProps {
  /** The name of the node in the path of a command. */
  readonly node: string
  /** The name for people. */
  readonly name: string
  readonly answers: boolean
  /** True while the page has no connection to its own node, which forwards the commands. The supervisor needs none. */
  readonly disabled: boolean
  /** Whether `npm start` runs the node, and so can start it. If not, its container starts it again. */
  readonly canStart: boolean
  /** Whether it can be partitioned. */
  readonly canCut: boolean
  /** Whether it can be made to campaign. */
  readonly canElect?: boolean
  /** The other nodes, by their names in paths. */
  readonly others: readonly string[]
  /** The nodes that it is partitioned from. */
  readonly cutOff: readonly string[]
}

/** The buttons that inject faults into a node and restart it. */
export function NodeCommands(props: NodeCommandsProps) {
  const { node, name, answers, canStart, canCut, canElect, cutOff } = props
  const state = processes.value?.get(node)
  const disabled = state === undefined && props.disabled
  const choosing = useSignal(false)
  const button = (words: string, command: string, label = `${words} ${name}`) => (
    <Button label={label} disabled={disabled} onClick={() => void sendCommand(node, command)}>
      {words}
    </Button>
  )
  // While the page's own node does not answer, the page cannot know whether this one is dead.
  const isDead = state === undefined ? !answers && !disabled : state === 'dead'
  return (
    <div class="node-commands" data-testid={`commands-${node}`}>
      {!isDead && (
        <>
          {button('Kill', 'kill')}
          {state === 'paused'
            ? button('Resume', 'start')
            : button('Pause', 'pause', `Pause ${name} for a few seconds`)}
          {canCut && (
            <Button
              label={`Cut off ${name}`}
              disabled={disabled || !answers}
              pressed={cutOff.length > 0}
              onClick={() => {
                choosing.value = true
              }}
            >
              Cut off
            </Button>
          )}
          {canElect === true && state !== 'paused' && button('Elect', 'elect')}
        </>
      )}
      {isDead && canStart && button('Start', 'start')}
      {isDead && !canStart && <span class="hint">Its container may restart it</span>}
      {choosing.value && (
        <CutDialog
          {...props}
          onClose={() => {
            choosing.value = false
          }}
        />
      )}
    </div>
  )
}

type CutDialogProps = NodeCommandsProps & { onClose(): void }

/** A dialog to choose from which nodes it is partitioned. */
function CutDialog({ node, name, others, cutOff, onClose }: CutDialogProps) {
  const chosen = useSignal<readonly string[]>(cutOff.length === 0 ? others : cutOff)
  const cut = (from: readonly string[]) => {
    onClose()
    void sendCommand(node, `cut?from=${from.map(encodeURIComponent).join(',')}`)
  }
  const foot = (
    <>
      <Button disabled={cutOff.length === 0} onClick={() => cut([])}>
        Join again
      </Button>
      <Button kind="primary" disabled={chosen.value.length === 0} onClick={() => cut(chosen.value)}>
        Cut off
      </Button>
    </>
  )
  return (
    <Dialog title={`Cut off ${name}`} foot={foot} onClose={onClose}>
      <p>
        Messages between {name} and these nodes are dropped, both ways. This page still sees all.
      </p>
      {others.map((other) => (
        <label key={other} class="choice">
          <input
            type="checkbox"
            checked={chosen.value.includes(other)}
            onChange={({ currentTarget }) => {
              const rest = chosen.value.filter((each) => each !== other)
              chosen.value = currentTarget.checked ? [...rest, other] : rest
            }}
          />
          {/^\d+$/.test(other) ? `Node ${other}` : other}
        </label>
      ))}
    </Dialog>
  )
}

export async function sendCommand(node: string, command: string): Promise<void> {
  const url = `./nodes/${encodeURIComponent(node)}/${command}`
  const answer = await fetch(url, { method: 'POST' }).catch(() => null)
  // The node of this page may die before its answer arrives. The supervisor does not.
  if (answer === null && server.peek().isSupervisor) toast('bad', 'No answer came to the command.')
  if (answer === null || answer.ok) return
  const body = (await answer.json().catch(() => null)) as {
    message?: string
    error?: string
  } | null
  toast('bad', body?.message ?? body?.error ?? `The node answered ${answer.status}`)
}
