import { kindOf, type NodeLine, readLine, withShortId } from './node-line.ts'
import type { Screen } from './screen.ts'

type Output = Pick<Screen, 'isTerminal' | 'columns' | 'colored' | 'line'>

/** A line that waits for earlier ones of other nodes. */
interface Held {
  /** Milliseconds since 1970. */
  readonly at: number
  /** When it came, by `performance.now()`. */
  readonly since: number
  print(): void
}

/** ANSI colours: cyan, green, yellow, magenta, blue, and the bright versions of these. */
const COLORS = [36, 32, 33, 35, 34, 96, 92, 93, 95, 94]
/** Each node prints its lines in batches. So a line waits this long, or a vote could stand below the decision. */
const HOLD_MS = 100
/** A ReadIndex belongs to a client's read if it follows that within this time. */
const READ_MS = 1000
/** From this width on, the whole time and the whole name of a node fit before a line. */
const WIDE_COLUMNS = 140

/**
 * The lines of all nodes in one output. A file or a pipe gets each line as it is, after the name of its node. A terminal
 * gets them in the order of their times and shortened, and heartbeats and housekeeping are only counted.
 */
export class LogView {
  /** Whether a terminal also shows what it counts. */
  showsAll = false
  readonly counts = { heartbeat: 0, housekeeping: 0 }
  readonly #screen: Output
  readonly #names: readonly string[]
  readonly #nameWidth: number
  #held: Held[] = []
  #timer: NodeJS.Timeout | undefined
  #readAt = Number.NEGATIVE_INFINITY
  #transaction: string | null = null

  constructor(screen: Output, names: readonly string[]) {
    this.#screen = screen
    this.#names = names
    this.#nameWidth = Math.max(...names.map((name) => name.length))
  }

  /** A line of `start` itself. */
  own(text: string): void {
    if (this.#screen.isTerminal) this.#hold(Date.now(), () => this.#screen.line(text))
    else this.#screen.line(text)
  }

  node(name: string, text: string): void {
    const line = this.#screen.isTerminal ? readLine(text) : null
    if (line === null) this.own(this.#whole(name, text))
    else this.#hold(line.at, () => this.#print(name, text, line))
  }

  /** Prints all lines that wait. */
  flush(): void {
    this.#release(Number.POSITIVE_INFINITY)
  }

  #hold(at: number, print: () => void): void {
    this.#held.push({ at, since: performance.now(), print })
    this.#releaseLater()
  }

  #releaseLater(): void {
    this.#timer ??= setTimeout(() => this.#release(performance.now() - HOLD_MS), HOLD_MS / 2)
  }

  /** Prints the lines that came until then, and all that are earlier than these. */
  #release(until: number): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#held.sort((a, b) => a.at - b.at)
    const count = this.#held.findLastIndex(({ since }) => since <= until) + 1
    for (const { print } of this.#held.splice(0, count)) print()
    if (this.#held.length > 0) this.#releaseLater()
  }

  #print(name: string, text: string, line: NodeLine): void {
    let kind = kindOf(line)
    if (kind === 'read') this.#readAt = line.at
    if (kind === 'readIndex' && Math.abs(line.at - this.#readAt) > READ_MS) kind = 'housekeeping'
    if (kind === 'heartbeat' || kind === 'housekeeping') {
      this.counts[kind] += 1
      if (!this.showsAll) return
    }
    this.#screen.line(line.level === null ? this.#whole(name, text) : this.#shortened(name, line))
  }

  #whole(name: string, text: string): string {
    return `${this.#colored(name, `${name.padEnd(this.#nameWidth)} |`)} ${text}`
  }

  /** `38.704 r5 Node 5 …`: the second of the minute, and raft-node5. */
  #shortened(name: string, { at, level, message }: NodeLine): string {
    const { columns } = this.#screen
    const time = new Date(at).toISOString().slice(11, 23)
    const prefix =
      columns >= WIDE_COLUMNS
        ? `${time} ${name.padEnd(this.#nameWidth)}`
        : `${time.slice(6)} ${name.replace(/(?<=^\w)\w*-node/, '')}`
    const { text: short, id } = withShortId(message)
    const text = level === 'INFO' ? short : `${level} ${short}`
    const room = columns - prefix.length - 1
    // An id that was just shown is not worth a second row.
    const bare =
      id === this.#transaction && text.endsWith(` · ${id}`)
        ? text.slice(0, text.lastIndexOf(' · '))
        : text
    this.#transaction = id ?? this.#transaction
    return `${this.#colored(name, prefix)} ${text.length > room && bare.length <= room ? bare : text}`
  }

  #colored(name: string, text: string): string {
    return this.#screen.colored(text, String(COLORS[this.#names.indexOf(name) % COLORS.length]))
  }
}
