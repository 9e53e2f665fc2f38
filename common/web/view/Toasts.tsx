import { signal } from '@preact/signals'
import { Icon } from './Icon.tsx'
import { Button, type Tone } from './parts.tsx'

interface Toast {
  readonly id: number
  readonly tone: Exclude<Tone, 'accent'>
  readonly text: string
  readonly topic: string | undefined
  readonly shownAt: number
}

const SHOWN_MS = 6000
const GOOD_MS = 3000
/** Bad news stays until the viewer closes it. */
const MAX_TOASTS = 4
const ICONS = { good: 'check', warn: 'question', bad: 'cross', off: 'info' } as const

const toasts = signal<readonly Toast[]>([])
let lastId = 0

/**
 * Shows a message in the corner, also for screen readers. Bad news stays until the viewer closes it. Good news
 * disappears by itself.
 */
export function toast(tone: Toast['tone'], text: string, topic?: string): void {
  lastId += 1
  const id = lastId
  const others = toasts.value.filter((each) => tone !== 'good' || each.tone !== 'good')
  toasts.value = [...others, { id, tone, text, topic, shownAt: performance.now() }].slice(
    -MAX_TOASTS,
  )
  if (tone !== 'bad') setTimeout(() => close(id), tone === 'good' ? GOOD_MS : SHOWN_MS)
}

/** Closes the messages of this topic, because they no longer hold. */
export function withdrawToasts(topic: string): void {
  const others = toasts.peek().filter((each) => each.topic !== topic)
  if (others.length < toasts.peek().length) toasts.value = others
}

/** Closes the messages of this topic, but only when the viewer has had the time to read them. */
export function expireToasts(topic: string): void {
  for (const { id, shownAt } of toasts.peek().filter((each) => each.topic === topic)) {
    setTimeout(() => close(id), shownAt + SHOWN_MS - performance.now())
  }
}

function close(id: number): void {
  toasts.value = toasts.value.filter((each) => each.id !== id)
}

/** The corner with the messages. Each page has one. */
export function Toasts() {
  return (
    <div class="toasts" role="log" aria-live="polite" aria-label="Messages">
      {toasts.value.map(({ id, tone, text }) => (
        <div key={id} class={`toast ${tone}`} data-testid="toast">
          <Icon name={ICONS[tone]} />
          <bdi class="toast-text user-text">{text}</bdi>
          <Button kind="quiet" icon="cross" label="Close the message" onClick={() => close(id)} />
        </div>
      ))}
    </div>
  )
}
