import type { ComponentChild } from 'preact'
import { GZIP_FIRST_BYTE, RecordingError, readRecording } from '../../common/recording/format.ts'
import { recordedCommit } from '../commit/recorded.ts'
import { commitLessons, freePlay, raftLessons, replicatedLessons } from '../lessons/all.ts'
import { recordedRaft } from '../raft/recorded.ts'
import type { Course } from '../run/course.ts'
import type { Lesson } from '../run/lesson.ts'
import type { Types } from '../world/process.ts'
import type { Recording } from '../world/recording.ts'
import { commit, raft, replicated } from './cores.ts'
import { Player } from './player.ts'
import { ShelvesAndCost } from './view/CostTable.tsx'
import { Lab } from './view/Lab.tsx'
import { Playlists } from './view/Playlists.tsx'
import { Shelves } from './view/Shelves.tsx'

/** An open lesson of any protocol. */
export interface Opened {
  readonly player: Pick<
    Player<Types, Lesson<Types>>,
    | 'frame'
    | 'toggle'
    | 'step'
    | 'clientRequest'
    | 'wakeAll'
    | 'press'
    | 'link'
    | 'follow'
    | 'holds'
    | 'restarts'
    | 'sequence'
  >
  /** `next` opens the next lesson. It is null for the last one. */
  view(next: (() => void) | null): ComponentChild
}

/** A lesson or a recording that the page can open. */
export interface Entry {
  readonly id: string
  /** The heading under which the menu lists it. */
  readonly part: string
  readonly title: string
  readonly minutes: number | undefined
  open(): Opened
}

type Disks<T extends Types> = (props: {
  readonly recording: Recording<T>
  readonly at: number
}) => ComponentChild

function entryOf<T extends Types, L extends Lesson<T>>(
  part: string,
  course: Course<T, L>,
  lesson: L,
  disks: Disks<T>,
): Entry {
  return {
    id: lesson.id,
    part,
    title: lesson.title,
    minutes: lesson.minutes,
    open() {
      const player = new Player(course, lesson)
      return {
        player,
        view: (next) => <Lab player={player} next={next} disks={disks} />,
      }
    },
  }
}

/** A page has no memory for more text than this. Of a larger recording, it shows the beginning. */
const MAX_WHOLE_BYTES = 1024 ** 3
const BEGINNING_BYTES_PER_NODE = 16 * 1024 ** 2

/** A gzip file ends with its unpacked size. */
async function unpackedSize(file: Blob): Promise<number> {
  const [first] = new Uint8Array(await file.slice(0, 1).arrayBuffer())
  if (first !== GZIP_FIRST_BYTE || file.size < 4) return file.size
  return new DataView(await file.slice(-4).arrayBuffer()).getUint32(0, true)
}

/** Reads the recording of a real cluster. Rejects with a RecordingError if it cannot be shown. */
export async function recordedEntry(file: Blob): Promise<Entry> {
  const recording = await readRecording(
    file.stream(),
    (await unpackedSize(file)) > MAX_WHOLE_BYTES ? BEGINNING_BYTES_PER_NODE : undefined,
  )
  if (recording.parts.length === 0) throw new RecordingError('No node has recorded anything here.')
  const isRaft = recording.parts.every(({ part }) => part === 'raft')
  return isRaft
    ? entryOf('Recording', raft, recordedRaft(recording), Playlists)
    : entryOf('Recording', commit, recordedCommit(recording), Shelves)
}

/** All lessons, in the order in which the page offers them. */
export const catalog: readonly Entry[] = [
  ...raftLessons.map((lesson) => entryOf('Raft', raft, lesson, Playlists)),
  ...commitLessons.map((lesson) => entryOf('Two-phase commit', commit, lesson, Shelves)),
  ...replicatedLessons.map((lesson) =>
    entryOf('Both together', replicated, lesson, ShelvesAndCost),
  ),
  entryOf('Free play', raft, freePlay.raft, Playlists),
  entryOf('Free play', commit, freePlay.commit, Shelves),
]
