import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { machine } from './machine.ts'
import type { Measured } from './raft.ts'
import type { Spread } from './rows.ts'

const DOCUMENT = 'docs/PERFORMANCE.md'
const README = 'README.md'

/** The ratios that the README repeats: the words before each, its result file, and its row. */
const HEADLINES = [
  ['Raft commits ', 'raft-node24', 'writes to the leader, 64 at a time'],
  ['etcd for 64 callers, and ', 'raft-node24', 'writes to the leader, 1 at a time'],
  ['Two-phase commit makes ', '2pc-node24', 'deletes, 32 at a time'],
  ['PostgreSQL for 32 callers, and ', '2pc-node24', 'deletes, 1 at a time'],
] as const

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

/** Brings the documents up to date with the results. Returns those that were different. */
export function report(root: string, { check }: { readonly check: boolean }): readonly string[] {
  const writers = [
    [DOCUMENT, withTables],
    [README, withHeadlines],
  ] as const
  return writers.flatMap(([document, rewrite]) => {
    const path = join(root, document)
    if (!existsSync(path)) return []
    const before = readFileSync(path, 'utf8')
    const after = rewrite(before, root)
    if (after === before) return []
    if (!check) writeFileSync(path, after)
    return [document]
  })
}

function resultIn(root: string, file: string): Result {
  return JSON.parse(readFileSync(join(root, file), 'utf8'))
}

/** Puts the text of each result between its marks. */
function withTables(text: string, root: string): string {
  return text.replace(
    /(<!-- (\S+\.json) -->\n)[\s\S]*?(<!-- end -->)/g,
    (block, mark, file, end) => {
      // A new table stays empty until its first run.
      if (block === mark + end && !existsSync(join(root, file))) return block
      return `${mark}\n${textOf(forDocument(resultIn(root, file)))}\n\n${end}`
    },
  )
}

function withHeadlines(text: string, root: string): string {
  return HEADLINES.reduce((page, [words, name, what]) => {
    const { rows } = resultIn(root, `docs/results/${name}.json`)
    const ratio = rows.find((row) => row.what === what)?.ratio
    const place = new RegExp(`(?<=${words})\\d+\\.\\d+`)
    if (!ratio || !place.test(page))
      throw new Error(`${README} or ${name} lacks the ratio of ${what}`)
    return page.replace(place, ratio.mean.toFixed(2))
  }, text)
}

/** The figures of `--before` stay in the result file. */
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
  const different = report(root, { check })
  if (different.length === 0 || !check) return 0
  for (const document of different) say(`${document} is not what the results say`)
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
