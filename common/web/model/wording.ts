import { countText } from './time-format.ts'

/** `1 event`, `2 events`. The words may include a verb: `1 row is`, `2 rows are`. */
export function counted(count: number, singular: string, plural = `${singular}s`): string {
  return `${countText(count)} ${count === 1 ? singular : plural}`
}
