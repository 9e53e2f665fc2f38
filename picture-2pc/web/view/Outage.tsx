import { clockText } from '../../../common/web/model/time-format.ts'
import { Notice } from '../../../common/web/view/parts.tsx'
import { now } from '../../../common/web/view/use-now.ts'
import { connection, facts, heard } from '../cluster.ts'
import { listed } from '../gallery.ts'
import { lockedWords } from '../model/sentence.ts'

/** A shorter silence is not shown, because the page may only be connecting again. */
const SILENT_MS = 2000

/** Says which node does not answer, and what follows from that. */
export function Outage() {
  const state = connection.value
  if (state.kind !== 'live' && state.before !== null && now.value - state.before > SILENT_MS) {
    return <SilentCoordinator since={state.before} />
  }
  const { absent } = heard.value.board
  if (absent.length > 0) {
    return (
      <Notice tone="warn" testId="outage">
        No answer from {absent.join(' and ')}, so nothing can be stored: every node must vote yes.
        Uploads wait.
      </Notice>
    )
  }
  const { silent, problem } = listed.value
  if (problem !== '') {
    return <Notice tone="warn">The list cannot be read now. {problem} The page tries again.</Notice>
  }
  if (silent.length === 0) return null
  return (
    <Notice tone="warn">
      No answer from {silent.join(', ')}, so its pictures are not known now.
    </Notice>
  )
}

function SilentCoordinator({ since }: { readonly since: number }) {
  const { control, node } = facts.value
  return (
    <Notice tone="warn" testId="stale">
      <p>
        The coordinator has not answered since {clockText(since)}. Until it runs again, no picture
        can be changed. Uploads wait.
      </p>
      <p>{lockedWords(heard.value.board)}</p>
      {control && (
        <p>
          If it has ended, start it: <code>npm run nodes -- start {node}</code>, or without a clone{' '}
          <code>votelab nodes start {node}</code>
        </p>
      )}
    </Notice>
  )
}
