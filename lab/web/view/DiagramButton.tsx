import { useState } from 'preact/hooks'
import type { Sequence } from '../../../common/sequence/sequence.ts'
import { Button } from '../../../common/web/view/parts.tsx'
import { SequenceDialog } from '../../../common/web/view/SequenceDialog.tsx'
import type { Opened } from '../catalog.tsx'

interface DiagramButtonProps {
  readonly id: string
  readonly player: Opened['player']
}

/** Shows the run up to the moment that is shown as a sequence diagram. Time stands still meanwhile. */
export function DiagramButton({ id, player }: DiagramButtonProps) {
  const [sequence, setSequence] = useState<Sequence | null>(null)
  const show = (next: Sequence | null) => {
    player.holds.value = next !== null
    setSequence(next)
  }
  return (
    <>
      <Button
        kind="quiet"
        icon="download"
        testId="show-diagram"
        onClick={() => show(player.sequence())}
      >
        Diagram
      </Button>
      {sequence !== null && (
        <SequenceDialog
          title="The run so far"
          sequence={
            sequence.rows.length === 0
              ? 'Nothing has happened yet. Heartbeats are not drawn.'
              : sequence
          }
          filename={id}
          onClose={() => show(null)}
        />
      )}
    </>
  )
}
