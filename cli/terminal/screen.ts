/** What stays in view below the log: sentences, and a picture beside them. */
export interface Footer {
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
  #footer: Footer | null = null
  #batch = ''
  #dropped = 0
  #timer: NodeJS.Timeout | undefined

  constructor(output: Output, sink: Sink, { TERM }: NodeJS.ProcessEnv) {
    this.#output = output
    this.#sink = sink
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

  /** Null removes the footer. */
  pin(footer: Footer | null): void {
    if (!this.isTerminal || (footer === null && this.#footer === null)) return
    this.#footer = footer
    this.#draw()
  }

  /** The picture is light on dark, whatever colours the terminal has. */
  painted(row: string): string {
    return this.#output.isTTY && this.#output.hasColors() ? `\x1b[97;40m${row}\x1b[0m` : row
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
  #rowsOf({ sentences, picture }: Footer): readonly string[] {
    const width = this.#output.columns - 1
    const height = this.#output.rows - MIN_LOG_ROWS - 1
    if (width < 1 || height < 1) return []
    const indent = (picture[0]?.length ?? 0) + 2
    const fits = picture.length <= height && width - indent >= MIN_TEXT_COLUMNS
    const left = fits ? picture : []
    const margin = left.length === 0 ? 0 : indent
    const text = sentences.flatMap((sentence) => wrapped(sentence, width - margin))
    const rows = Array.from({ length: Math.max(left.length, text.length) }, (_, at) => {
      const row = left[at]
      return `${row === undefined ? ' '.repeat(margin) : `${this.painted(row)}  `}${text[at] ?? ''}`
    })
    return ['─'.repeat(width), ...rows.slice(0, height)]
  }
}

/** Breaks a sentence at its spaces, and a word only if it is longer than a row. */
function wrapped(sentence: string, width: number): readonly string[] {
  const rows = sentence.match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S{${width}}`, 'g'))
  return rows ?? ['']
}
