// What the reader of lists is told, and what it answers.
import type { NewTrack } from '../queue/validate.ts'

export type Field = keyof NewTrack
export const FIELDS: readonly Field[] = ['id', 'title', 'artist', 'duration']

export const UNITS = ['seconds', 'milliseconds', 'minutes'] as const
export type Unit = (typeof UNITS)[number]

/** Which part of `A - B` is which. */
export const ORDERS = ['artist-title', 'title-artist'] as const
export type Order = (typeof ORDERS)[number]

/** Where the bytes of a list come from. A `File` of a browser is one. */
export interface ListSource {
  /** Only its ending counts, such as `.m3u`. */
  readonly name: string
  stream(): { getReader(): ByteReader }
}

export interface ByteReader {
  read(): Promise<{ readonly done: boolean; readonly value?: Uint8Array | undefined }>
  cancel(): Promise<void>
}

/** A heading, or the number of a column, from 1. 0: no column has this field. */
export type Column = string | number

/** What the user says about a list. The reader finds out what is missing here. */
export interface ListOptions extends Readonly<Partial<Record<Field, Column | undefined>>> {
  readonly order?: Order | undefined
  readonly durations?: Unit | undefined
  readonly encoding?: string | undefined
  /** false: no line names the columns, so the first line is a song. */
  readonly heading?: boolean | undefined
}

/** A doubt about a list. */
export interface Advice {
  readonly reason: string
  /** Each of them settles it, when it is added to the options. The first is safe to follow. */
  readonly fixes: readonly ListOptions[]
  /** For each fix, some lines of the list as they read with it. */
  readonly readings?: readonly (readonly string[])[]
}

/** How a list is read. */
export interface Decision {
  /** `lines`: each line is `A - B`. */
  readonly format: 'table' | 'm3u' | 'lines'
  readonly encoding: string
  /** One for each column of a table, and '' if it has no name. Empty for the other formats. */
  readonly headings: readonly string[]
  /** The number of the column of each field, from 1. */
  readonly columns: Readonly<Partial<Record<Field, number>>>
  /** The list has a column of ids that merely count its rows, so other lists have the same ids. It may be unused. */
  readonly countsRows: boolean
  /** null: no text is divided into artist and title. An entry of a playlist can prove another order for itself. */
  readonly order: Order | null
  /** The unit of durations that are plain numbers. */
  readonly durations: Unit
  /** The same for people, a line each. */
  readonly summary: readonly string[]
  readonly warnings: readonly Advice[]
}

/** A row of the file: a track, or the reason why it is not one. */
export interface Row {
  /** The number of the row, from 1, without the heading and empty rows. */
  readonly number: number
  /** The line of the file on which the row begins. */
  readonly line: number
  /** Bytes of the file that were read. */
  readonly bytes: number
  readonly track: NewTrack | null
  /** '' if it is a track. */
  readonly problem: string
}

/** A list cannot be read, or can be read in two ways. The message is the reason with the options of `load`. */
export class ListRefused extends Error implements Advice {
  override readonly name = 'ListRefused'
  readonly reason: string
  readonly fixes: readonly ListOptions[]
  readonly readings: readonly (readonly string[])[]
  /** As in Decision, if the list is a table. So the user can choose among them. */
  readonly headings: readonly string[]

  constructor(
    reason: string,
    fixes: readonly ListOptions[] = [],
    headings: readonly string[] = [],
    readings: readonly (readonly string[])[] = [],
  ) {
    super(adviceText({ reason, fixes, readings }))
    this.readings = readings
    this.reason = reason
    this.fixes = fixes
    this.headings = headings
  }
}

/** The reason, and its fixes as options of `load`. */
export function adviceText({ reason, fixes, readings = [] }: Advice): string {
  if (fixes.length === 0) return reason
  const withLines = (fix: ListOptions, at: number) =>
    [optionsText(fix), ...(readings[at] ?? [])].join('\n    ')
  if (readings.length > 0) return [`${reason}:`, ...fixes.map(withLines)].join('\n')
  return `${reason}${reason.endsWith('?') ? '' : '.'} Say ${fixes.map(optionsText).join(' or ')}`
}

function optionsText(options: ListOptions): string {
  return Object.entries(options)
    .map(([name, value]) => {
      if (value === false) return `--no-${name}`
      const option = FIELDS.some((field) => field === name) ? `${name}-column` : name
      return `--${option} ${/^[\w-]+$/.test(String(value)) ? value : `"${value}"`}`
    })
    .join(' ')
}

/** Enough of a text to recognize it. */
export function short(text: string, length = 100): string {
  return text.length <= length ? text : `${text.slice(0, length)}…`
}
