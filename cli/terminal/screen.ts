import { isDeepStrictEqual } from 'node:util'

/** What stays in view below the log: a rule, under it cells and sentences, and a picture beside these. */
export interface Footer {
  /** The texts in the rule. The last ones are left out if they do not fit. */
  readonly heading: readonly string[]
  /** Short texts that share rows. */
  readonly cells: readonly string[]
  readonly sentences: readonly string[]
  /** Rows of block characters, all of one length. */
  readonly picture: readonly string[]
}

type Output = Pick<NodeJS.WriteStream, 'isTTY' | 'columns' | 'rows' | 'hasColors'> & {
  on(event: 'resize', listener: () => void): unknown
}

/** The output stream. It buffers what the reader has not taken yet. */
interface Sink {
  readonly writableLength: number
  write(text: string): unknown
}

/** While so many characters wait for the reader, further lines are dropped. */
export const MAX_BUFFERED = 4 * 1024 * 1024
/** Lines that come within this time are written together, so that the footer is drawn once for them. */
const BATCH_MS = 50
/** The footer leaves at least this many rows to the log. */
const MIN_LOG_ROWS = 4
const MIN_TEXT_COLUMNS = 30
const ERASE_BELOW = '\x1b[J'

/**
 * The output of `start`. In a terminal it keeps a footer below the log. The cursor waits above the footer, so the next
 * lines overwrite it, and the terminal is in no special mode if this process is killed. A file or pipe gets the lines
 * alone.
 */
export class Screen {
  readonly #output: Output
  readonly #sink: Sink
  /** Whether there can be a footer. */
  readonly isTerminal: boolean
  readonly #hasColors: boolean
  #footer: Footer | null = null
  #batch = ''
  #dropped = 0
  #timer: NodeJS.Timeout | undefined

  constructor(output: Output, sink: Sink, { TERM }: NodeJS.ProcessEnv) {
    this.#output = output
    this.#sink = sink
    this.#hasColors = output.isTTY && output.hasColors()
    this.isTerminal = output.isTTY && TERM !== 'dumb' && output.rows > 0
    if (this.isTerminal) output.on('resize', () => this.#footer && this.#draw())
  }

  line(text: string): void {
    if (this.#sink.writableLength >= MAX_BUFFERED) {
      this.#dropped += 1
      return
    }
    if (this.#dropped > 0) this.#print(`--> Lines dropped while nobody read them: ${this.#dropped}`)
    this.#dropped = 0
    this.#print(text)
  }

  #print(text: string): void {
    if (this.#footer === null) return void this.#sink.write(`${text}\n`)
    this.#batch += `${text}\n`
    this.#timer ??= setTimeout(() => this.#draw(), BATCH_MS)
  }

  get columns(): number {
    return this.#output.columns
  }

  /** Null removes the footer. */
  pin(footer: Footer | null): void {
    if (!this.isTerminal || isDeepStrictEqual(footer, this.#footer)) return
    if (footer !== null && this.#sink.writableLength >= MAX_BUFFERED) return
    this.#footer = footer
    this.#draw()
  }

  /** The picture is light on dark, whatever colours the terminal has. */
  painted(row: string): string {
    return this.colored(row, '97;40')
  }

  /** `color`: the parameters of an ANSI escape sequence. */
  colored(text: string, color: string): string {
    return this.#hasColors ? `\x1b[${color}m${text}\x1b[0m` : text
  }

  #draw(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    const rows = this.#footer === null ? [] : this.#rowsOf(this.#footer)
    const back = rows.length === 0 ? '' : `\r\x1b[${rows.length - 1}A`
    this.#sink.write(`${ERASE_BELOW}${this.#batch}${rows.join('\n')}${back}`)
    this.#batch = ''
  }

  /** No row is as long as the terminal is wide, because one that wraps would move the cursor. */
  #rowsOf({ heading, cells, sentences, picture }: Footer): readonly string[] {
    const width = this.#output.columns - 1
    const height = this.#output.rows - MIN_LOG_ROWS - 1
    if (width < 1 || height < 1) return []
    const indent = (picture[0]?.length ?? 0) + 2
    const fits = picture.length <= height && width - indent >= MIN_TEXT_COLUMNS
    const left = fits ? picture : []
    const margin = left.length === 0 ? 0 : indent
    const said = sentences.flatMap((sentence) => wrapped(sentence, width - margin))
    // The addresses matter most, so in a low terminal the cells give way.
    const listed = flowed(cells, width - margin).slice(0, Math.max(0, height - said.length))
    const text = [...listed, ...said]
    const rows = Array.from({ length: Math.max(left.length, text.length) }, (_, at) => {
      const row = left[at]
      return `${row === undefined ? ' '.repeat(margin) : `${this.painted(row)}  `}${text[at] ?? ''}`
    })
    return [ruleOf(heading, width), ...rows.slice(0, height)]
  }
}

function ruleOf(heading: readonly string[], width: number): string {
  let rule = ''
  for (const text of heading) {
    if (rule.length + text.length + 3 > width) break
    rule += `─ ${text} `
  }
  return rule.padEnd(width, '─')
}

/** Puts as many cells into each row as fit. */
function flowed(cells: readonly string[], width: number): readonly string[] {
  const rows: string[] = []
  for (const cell of cells) {
    const longer = `${rows.at(-1)}  ${cell}`
    if (rows.length > 0 && longer.length <= width) rows[rows.length - 1] = longer
    else rows.push(cell.slice(0, width))
  }
  return rows
}

/** Breaks a sentence at its spaces, and a word only if it is longer than a row. */
function wrapped(sentence: string, width: number): readonly string[] {
  const rows = sentence.match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S{${width}}`, 'g'))
  return rows ?? ['']
}
