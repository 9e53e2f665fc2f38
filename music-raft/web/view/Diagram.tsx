import { signal } from '@preact/signals'
import { useMemo } from 'preact/hooks'
import { foundIn, tracePath } from '../../../common/sequence/trace.ts'
import { SequenceDialog } from '../../../common/web/view/SequenceDialog.tsx'
import { useFetched } from '../../../common/web/view/use-fetched.ts'
import type { RaftTraceEvent } from '../../diagram/events.ts'
import { raftSequence } from '../../diagram/sequence.ts'
import { base } from '../failover.ts'

interface Shown {
  readonly subject: 'election' | 'write'
  /** The term or the index. */
  readonly which: number
}

const shown = signal<Shown | null>(null)

export function showDiagram(subject: Shown['subject'], which: number): void {
  shown.value = { subject, which }
}

/** The diagram that the viewer has asked for, if any. */
export function Diagram() {
  return shown.value && <Asked {...shown.value} />
}

function Asked({ subject, which }: Shown) {
  const body = useFetched(base.value + tracePath(subject, String(which)), null)
  const sequence = useMemo(() => {
    if (body === undefined) return 'Asking the nodes what they have kept…'
    const found = foundIn<RaftTraceEvent>(body)
    if (found === null) return 'The node does not answer.'
    return 'missing' in found ? found.missing : raftSequence(found)
  }, [body])
  return (
    <SequenceDialog
      title={subject === 'election' ? 'An election' : 'A write'}
      sequence={sequence}
      filename={`${subject}-${which}`}
      onClose={() => {
        shown.value = null
      }}
    />
  )
}
