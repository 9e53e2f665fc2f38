import type { Types } from '../world/process.ts'
import type { PowerChange, Recording } from '../world/recording.ts'

export function secondsOf(ms: number): string {
  return `${(ms / 1000).toFixed(1)}\u00a0s`
}

/** `14:03:09.4` in UTC. The time of a log line has these characters too. */
export function clockOf(time: number): string {
  return new Date(time).toISOString().slice(11, 21)
}

/** A moment of a real cluster by its clock. After the time `until`, the lab simulates, and counts the seconds from there. */
export function momentWords<T extends Types>(
  real: Recording<T>,
  until: number,
  at: number,
): string {
  return at <= until ? clockOf(real.clockAt(at)) : `+${secondsOf(at - until)}`
}

/** A shorter span is one moment for `clockOf`. */
const EXACT_MS = 100

/** ` between … and …` if it is not known exactly when a node stopped. Otherwise it is empty. */
export function spanWords({ stop }: PowerChange): string {
  if (stop === undefined || stop.latest - stop.earliest < EXACT_MS) return ''
  return ` between ${clockOf(stop.earliest)} and ${clockOf(stop.latest)}`
}
