import { useEffect, useMemo, useRef } from 'preact/hooks'
import type { Lesson } from '../../run/lesson.ts'
import { clockOf } from '../../run/time-words.ts'
import type { Types } from '../../world/process.ts'
import { countUntil } from '../../world/recording.ts'
import type { Player } from '../player.ts'
import { CardHead, OtherRuns } from './LessonCard.tsx'

interface Props<T extends Types, L extends Lesson<T>> {
  readonly player: Player<T, L>
}

/** Says what a recording is, and lists its chapters. */
export function RecordingCard<T extends Types, L extends Lesson<T>>({ player }: Props<T, L>) {
  return (
    <section class="lesson card recorded" aria-label="Recording" data-testid="lesson">
      <CardHead player={player} />
      <p class="situation">{player.lesson.situation}</p>
      <OtherRuns player={player} />
      <h3>Chapters of the real run</h3>
      <Chapters player={player} />
    </section>
  )
}

function Chapters<T extends Types, L extends Lesson<T>>({ player }: Props<T, L>) {
  const { chapters } = player
  const real = (player.real ?? player.run.value).world.recording
  const passed = countUntil(chapters, player.calmAt.value, ({ at }) => at)
  const current = player.showsReality ? passed - 1 : -1
  const list = useRef<HTMLOListElement>(null)
  // Only the list scrolls: `scrollIntoView` would also move the page away from the nodes.
  useEffect(() => {
    const [box, item] = [list.current, list.current?.children[current]]
    if (box === null || !(item instanceof HTMLElement)) return
    const top = item.offsetTop - box.scrollTop
    const hasRoomBelow = top + 3 * item.offsetHeight <= box.clientHeight
    if (top < 0 || !hasRoomBelow) box.scrollTop = item.offsetTop - item.offsetHeight
  }, [player, current])
  return useMemo(
    () => (
      <ol ref={list} class="chapters" data-testid="chapters">
        {chapters.map((chapter, index) => (
          <li key={index}>
            <button
              type="button"
              class={chapter.isFault === true ? 'fault' : ''}
              aria-current={index === current}
              onClick={() => player.openChapter(chapter)}
            >
              <span class="when">{clockOf(real.clockAt(chapter.at))}</span> {chapter.title}
              {chapter.span}
            </button>
          </li>
        ))}
      </ol>
    ),
    [player, current],
  )
}

/** Says whether the moment that is shown has happened in the real cluster. */
export function RunKind<T extends Types, L extends Lesson<T>>({ player }: Props<T, L>) {
  player.actionCount.value
  const isReal = player.showsReality
  const isFork = player.run.value !== player.real
  const from = player.timeWords(player.simulatedFrom)
  const real = isFork
    ? `A real cluster did this. Your simulated run branches off at ${from}.`
    : 'A real cluster did this. Playing skips idle time. Click a node to try something else.'
  return (
    <p class={isReal ? 'run-kind' : 'run-kind simulated'} data-testid="run-kind">
      <strong>{isReal ? 'Real run' : 'Simulated run'}</strong>{' '}
      {isReal ? real : `From ${from} on, the lab simulates what would have happened.`}
    </p>
  )
}
