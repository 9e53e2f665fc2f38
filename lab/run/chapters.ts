import type { Types } from '../world/process.ts'
import { countUntil, type Recording } from '../world/recording.ts'
import type { Course } from './course.ts'
import type { Lesson } from './lesson.ts'
import type { Chapter, Line } from './line.ts'
import { spanWords } from './time-words.ts'

/** In a longer list, chapters of the same kind that follow each other become one. */
const MAX_SINGLE_CHAPTERS = 20

/** The chapters of a recording that was replayed to its end, in order of time. */
export function chaptersOf<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  recording: Recording<T>,
): readonly Chapter[] {
  const power = recording.power.map((change) => ({
    at: change.at,
    title: `${course.nameOf(change.node)} ${change.isOn ? 'starts again' : 'stops'}`,
    span: spanWords(change),
    isFault: !change.isOn,
  }))
  const broken = course.lamps.flatMap(({ id, title }) => {
    const at = recording.violations.find(({ invariant }) => invariant === id)?.at
    return at === undefined ? [] : { at, title: `Broken promise: “${title}”`, isFault: true }
  })
  const all = [...(course.chapters?.(recording) ?? []), ...power, ...broken]
  all.sort((a, b) => a.at - b.at)
  const end = { at: recording.real?.until ?? 0, title: 'The recording ends' }
  const chapters = [...(all.length > MAX_SINGLE_CHAPTERS ? merged(all) : all), end]
  return chapters.map((chapter) => ({ ...chapter, at: Math.ceil(chapter.at) }))
}

function merged(chapters: readonly Chapter[]): readonly Chapter[] {
  const groups: { readonly first: Chapter; count: number }[] = []
  for (const chapter of chapters) {
    const last = groups.at(-1)
    if (chapter.plural !== undefined && last?.first.plural === chapter.plural) last.count += 1
    else groups.push({ first: chapter, count: 1 })
  }
  return groups.map(({ first, count }) =>
    count === 1 ? first : { ...first, title: `${count} ${first.plural}` },
  )
}

/** Playing goes on for this long after an event, and resumes this long before the next one. */
const AFTER_MS = 1_500
const BEFORE_MS = 800

/** Where a recording opens: shortly before the first fault, or else before its first chapter. */
export function openingOf(chapters: readonly Chapter[]): number {
  const first = chapters.find(({ isFault }) => isFault === true) ?? chapters[0]
  return Math.max(0, (first?.at ?? 0) - BEFORE_MS)
}

/** The time itself, or shortly before the next line if only heartbeats come until then. */
export function skipIdleTime(lines: readonly Line[], at: number): number {
  const count = countUntil(lines, at, (line) => line.at)
  const [last, next] = [lines[count - 1], lines[count]]
  if (next === undefined || at < (last?.at ?? 0) + AFTER_MS) return at
  return Math.max(at, next.at - BEFORE_MS)
}
