import { useState } from 'preact/hooks'
import type { Line } from '../../run/line.ts'
import { sourceOf } from '../source.ts'
import { reasonInMenu } from './picked.tsx'

interface StoryProps {
  /** The lines, newest last. */
  readonly lines: readonly Line[]
  timeWords(at: number): string
  seek(at: number): void
}

const MAX_LINES = 60

/** Shows what happened, newest first. A click on a line goes back to that moment. */
export function Story({ lines, timeWords, seek }: StoryProps) {
  const newest = lines.slice(-MAX_LINES).toReversed()
  return (
    <ol class="story" data-testid="story">
      {newest.map((line, place) => (
        <li key={lines.length - place} class={line.weight}>
          <button
            type="button"
            onClick={() => seek(Math.ceil(line.at))}
            title="Go back to this moment"
          >
            <span class="when">{timeWords(line.at)}</span>{' '}
            <span>
              {line.text}{' '}
              {line.why !== undefined && line.why !== reasonInMenu.value && (
                <span class="because">{line.why}</span>
              )}
            </span>
          </button>
          {line.rule !== null && <Why rule={line.rule} />}
        </li>
      ))}
    </ol>
  )
}

function Why({ rule }: { readonly rule: NonNullable<Line['rule']> }) {
  const { term, source, code } = rule
  const [isOpen, setOpen] = useState(false)
  return (
    <details class="why" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{term}</summary>
      <p>
        {source}. The rule, in <code>{code.file}</code>:
      </p>
      {isOpen && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keyboard.
        <pre tabIndex={0}>{sourceOf(code)}</pre>
      )}
    </details>
  )
}
