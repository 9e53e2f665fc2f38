import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { machine } from './machine.ts'
import type { Measured } from './raft.ts'
import type { Spread } from './rows.ts'

const DOCUMENT = 'docs/PERFORMANCE.md'

/** What a bench has found: the last line that it prints, and the file of `--out`. */
export interface Result extends Measured {
  readonly bench: 'raft' | 'library' | '2pc' | 'photos' | 'start' | 'compile'
  readonly machine: ReturnType<typeof machine>
  readonly seconds: number
}

/** The file of a result. Each line of the table is a line of the file, so that a change of one figure is easy to see. */
export function fileOf({ rows, facts, ...rest }: Result): string {
  const lines = (all: readonly unknown[]) =>
    all.map((one) => `  ${JSON.stringify(one)}`).join(',\n')
  const head = Object.entries(rest).map(
    ([name, value]) => `${JSON.stringify(name)}: ${JSON.stringify(value)},`,
  )
  return `{\n${head.join('\n')}\n"rows": [\n${lines(rows)}\n],\n"facts": [\n${lines(facts)}\n]\n}\n`
}

/** The table and what stands below it, as a terminal and the document show them. */
export function textOf(result: Result): string {
  const { bench, machine, versions, rows, facts, seconds, rounds, runs } = result
  const names = Object.keys(versions)
  const titles = [
    bench === 'raft' || bench === 'library' ? 'five nodes' : 'three nodes',
    ...names.map((name) => `${name}, a second`),
    ...names.slice(1).map((name) => `${names[0]} ÷ ${name}`),
    ...names.map((name) => `${name}, p99 ms`),
    ...names.map((name) => `${name}, CPU µs each`),
  ]
  const cells = rows.map(({ what, figures, ratio, secondRatio }) => {
    const all = Object.values(figures)
    return [
      what,
      ...all.map(({ perSecond }) => whole(perSecond)),
      ...[ratio, secondRatio].flatMap((each) => (each ? [spreadText(each)] : [])),
      ...all.map(({ p99Ms }) => p99Ms.toFixed(1)),
      // The coordinator that PostgreSQL needs is in the load processes, so they count there.
      ...all.map(({ serverMicros, loadMicros }) =>
        whole(bench === '2pc' ? serverMicros + loadMicros : serverMicros),
      ),
    ]
  })
  const factLines = facts.map(({ what, unit, figures }) => {
    const each = Object.entries(figures).map(([name, value]) => `${name} ${whole(value)} ${unit}`)
    return `- ${what}: ${each.join(', ')}\n`
  })
  const { cores, cpu, memoryGiB, node, date } = machine
  const measured = Object.entries(versions).map(([name, version]) => `${name} ${version}`.trim())
  return [
    ...(rows.length === 0 ? [] : [`${table([titles, ...cells])}\n`]),
    ...(factLines.length === 0 ? [] : [factLines.join('')]),
    `Measured on ${date.slice(0, 10)}: ${measured.join(', ')}; Node ${node}; ${cores} cores (${cpu}), ${memoryGiB} GiB${rounds === 0 ? '' : `; ${rounds} rounds of ${seconds} s`}${runs === undefined ? '' : `; ${runs} runs`}.`,
  ].join('\n')
}

/** Puts the text of each result between its marks in the document. Returns whether something was different. */
export function report(root: string, { check }: { readonly check: boolean }): boolean {
  const path = join(root, DOCUMENT)
  if (!existsSync(path)) return false
  const before = readFileSync(path, 'utf8')
  const after = before.replace(
    /(<!-- (\S+\.json) -->\n)[\s\S]*?(<!-- end -->)/g,
    (block, mark, file, end) => {
      // A new table stays empty until its first run.
      if (block === mark + end && !existsSync(join(root, file))) return block
      const result = JSON.parse(readFileSync(join(root, file), 'utf8')) as Result
      return `${mark}\n${textOf(forDocument(result))}\n\n${end}`
    },
  )
  if (!check && after !== before) writeFileSync(path, after)
  return after !== before
}

/** The figures of an earlier build stay in the result file. */
function forDocument({ versions, rows, facts, ...rest }: Result): Result {
  const current = <T>({ before: _, ...others }: Readonly<Record<string, T>>) => others
  return {
    ...rest,
    versions: current(versions),
    rows: rows.map(({ what, figures, ratio }) => {
      const shown = current(figures)
      return { what, figures: shown, ratio: Object.keys(shown).length > 1 ? ratio : null }
    }),
    facts: facts.map((fact) => ({ ...fact, figures: current(fact.figures) })),
  }
}

/** `npm run bench -- report [--check]`. Returns the exit code. */
export function reportCommand(
  root: string,
  words: readonly string[],
  say: (line: string) => void,
): number {
  const check = words.includes('--check')
  if (!report(root, { check }) || !check) return 0
  say(`${DOCUMENT} is not what the results say`)
  return 1
}

/** Whether a document shows this file. */
export function isShown(root: string, file: string): boolean {
  const path = join(root, DOCUMENT)
  return existsSync(path) && readFileSync(path, 'utf8').includes(`<!-- ${file} -->`)
}

function whole(value: number): string {
  return Math.round(value).toLocaleString('en-US')
}

function spreadText({ mean, error }: Spread): string {
  return error === null ? mean.toFixed(2) : `${mean.toFixed(2)} ± ${error.toFixed(2)}`
}

/** A table in Markdown that can also be read in a terminal: the first column is text, the others are numbers. */
export function table(lines: readonly (readonly string[])[]): string {
  const [titles = [], ...rest] = lines
  const widths = titles.map((_, at) => Math.max(...lines.map((line) => line[at]?.length ?? 0)))
  const row = (line: readonly string[]) => {
    const padded = widths.map((width, at) =>
      at === 0 ? (line[at] ?? '').padEnd(width) : (line[at] ?? '').padStart(width),
    )
    return `| ${padded.join(' | ')} |`
  }
  const rule = widths.map((width, at) =>
    at === 0 ? '-'.repeat(width) : `${'-'.repeat(width - 1)}:`,
  )
  return [titles, rule, ...rest].map(row).join('\n')
}
