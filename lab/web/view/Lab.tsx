import type { ComponentChild } from 'preact'
import { useMemo } from 'preact/hooks'
import type { Lesson } from '../../run/lesson.ts'
import type { Types } from '../../world/process.ts'
import type { Recording } from '../../world/recording.ts'
import type { Player } from '../player.ts'
import { LessonCard } from './LessonCard.tsx'
import { RecordingCard } from './RecordingCard.tsx'
import { Stage } from './Stage.tsx'
import { Story } from './Story.tsx'

interface LabProps<T extends Types, L extends Lesson<T>> {
  readonly player: Player<T, L>
  /** Opens the next lesson. Null for the last one. */
  readonly next: (() => void) | null
  /** Shows what is on the disks. */
  disks(props: {
    readonly recording: Recording<T>
    readonly at: number
    /** A click changes the recording in place. Without a new prop, a component that reads a signal is not drawn again. */
    readonly actionCount: number
  }): ComponentChild
}

/** An open lesson with its cluster. */
export function Lab<T extends Types, L extends Lesson<T>>(props: LabProps<T, L>) {
  const { player, next, disks } = props
  return (
    <main class="lab-main" key={player.lesson.id}>
      {player.real === null ? (
        <LessonCard player={player} next={next} />
      ) : (
        <RecordingCard player={player} />
      )}
      <Stage player={player}>
        <OnDisks player={player} disks={disks} />
      </Stage>
      <Happened player={player} />
    </main>
  )
}

/** Drawn again only when something on a disk has changed, or half a second has passed. */
function OnDisks<T extends Types, L extends Lesson<T>>({
  player,
  disks: Disks,
}: Pick<LabProps<T, L>, 'player' | 'disks'>) {
  const actionCount = player.actionCount.value
  const at = player.calmAt.value
  const { recording } = player.run.value.world
  const moments = [...recording.moments.keys()].map((name) => recording.moment(name, at))
  return useMemo(
    () => <Disks recording={recording} at={at} actionCount={actionCount} />,
    [recording, Math.floor(at / 500), ...moments],
  )
}

function Happened<T extends Types, L extends Lesson<T>>({ player }: { player: Player<T, L> }) {
  player.actionCount.value
  const lines = player.story()
  return useMemo(
    () => (
      <section class="card happened" aria-label="What happened">
        <h2>What happened</h2>
        {lines.length === 0 && <p>Nothing yet. Each event appears here, with its reason.</p>}
        <Story
          lines={lines}
          timeWords={(at) => player.timeWords(at)}
          seek={(at) => player.goTo(at)}
        />
      </section>
    ),
    [player.run.value, lines.length],
  )
}
