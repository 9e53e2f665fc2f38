import type { Recording } from '../../common/recording/format.ts'

/** The title of a recording, and what the viewer should know about it. */
export function recordedWords({ parts, savedAt, missing }: Recording) {
  const began = new Date(Math.min(...parts.map(({ wallTime }) => wallTime)))
  const absent = missing.map((name) => (/^\d+$/.test(name) ? `node ${name}` : name))
  const lacks =
    absent.length === 0
      ? ''
      : ` What ${absent.join(' and ')} did is missing, and is drawn as “Off”.`
  const builds = [...new Set(parts.map(({ build }) => build))].join(' and ')
  return {
    id: `recording-${savedAt}`,
    title: `Recording of ${began.toLocaleString('en-GB', { dateStyle: 'long', timeStyle: 'short' })}`,
    situation: `A real cluster of version ${builds} did all this.${lacks} Time is stretched around its messages, so that you see them. Go to any moment and do something else: from there on, the lab simulates the network.`,
  }
}
