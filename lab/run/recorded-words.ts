import type { Recording } from '../../common/recording/format.ts'

const ID_PREFIX = 'recording-'

/** Whether this is the id that a recording has in links. */
export function isRecordingId(id: string): boolean {
  return /^recording-\d+$/.test(id)
}

/** When the recording with this id was saved, for people. */
export function savedAtOf(id: string): string {
  return dateWords(Number(id.slice(ID_PREFIX.length)))
}

function dateWords(time: number): string {
  const style = { dateStyle: 'long', timeStyle: 'short', timeZone: 'UTC' } as const
  return `${new Date(time).toLocaleString('en-GB', style)} UTC`
}

/** The title of a recording, and what the viewer should know about it. */
export function recordedWords({ parts, savedAt, missing }: Recording) {
  const lacks = missing.map((node) => {
    const name = /^\d+$/.test(node) ? `node ${node}` : node
    return parts.some((part) => part.node === node)
      ? ` The end of the part of ${name} is missing.`
      : ` The part of ${name} is missing. You see only what the others know of that node, and the lab does not simulate it.`
  })
  const builds = [...new Set(parts.map(({ build }) => build))].join(' and ')
  return {
    id: `${ID_PREFIX}${savedAt}`,
    title: `Recording of ${dateWords(Math.min(...parts.map(({ wallTime }) => wallTime)))}`,
    situation: `Recorded by version ${builds}. Times are UTC, as in the logs. The replay slows down for messages.${lacks.join('')}`,
    paused: true,
  }
}
