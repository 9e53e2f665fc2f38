import { readdirSync } from 'node:fs'
import { join, sep } from 'node:path'

export const BUILD = join(import.meta.dirname, '../..')
export const ROOT = join(BUILD, '..')

/** The end of a file's name says which command runs it. The first that matches counts. */
const ENDINGS = {
  long: /\.long\.test\.ts$/,
  slow: /\.(ci|slow)\.test\.ts$/,
  quick: /\.test\.ts$/,
  browser: /\.browser\.ts$/,
  compose: /\.compose\.ts$/,
  swarm: /\.swarm\.ts$/,
}

export type Tier = keyof typeof ENDINGS
export const TIERS = Object.keys(ENDINGS) as Tier[]

export interface TestFile {
  /** Of its source, from the root of the project. */
  readonly path: string
  readonly tier: Tier
  /** The variables that choose its cases. */
  readonly settings: Readonly<Record<string, string>>
}

const CHOOSES_CASES = /^(THOROUGH|(SAMPLE_|DRILL_)?SEEDS?|RUNS|(DISK_)?ORDERS|REQUESTS|CHECKOUT)$/

export function allFiles(): TestFile[] {
  const settings: Record<string, string> = {}
  for (const [name, value = ''] of Object.entries(process.env)) {
    if (CHOOSES_CASES.test(name)) settings[name] = value
  }
  return readdirSync(BUILD, { recursive: true, encoding: 'utf8' })
    .sort()
    .flatMap((compiled) => {
      const path = compiled.replaceAll(sep, '/').replace(/\.js$/, '.ts')
      const tier = TIERS.find((each) => ENDINGS[each].test(path))
      return tier === undefined ? [] : [{ path, tier, settings }]
    })
}

/** The files of a tier. With words, those whose path contains one of them, of all tiers that need the same programs. */
export function chosenFiles(tier: Tier, words: readonly string[]): TestFile[] {
  if (words.length === 0) return allFiles().filter((file) => file.tier === tier)
  const isNamed = (file: TestFile) =>
    words.some((word) => file.path.includes(word) || compiledOf(file).includes(word))
  return allFiles().filter((file) => scriptOf(file.tier) === scriptOf(tier) && isNamed(file))
}

export function compiledOf({ path }: TestFile): string {
  return `.test-build/${path.replace(/\.ts$/, '.js')}`
}

/** The command that runs only this file, with the same cases. */
export function commandOf({ path, tier, settings }: TestFile): string {
  const variables = Object.entries(settings).map(([name, value]) => `${name}='${value}' `)
  return `${variables.join('')}${scriptOf(tier)} -- ${path}`
}

function scriptOf(tier: Tier): string {
  return ['quick', 'slow', 'long'].includes(tier) ? 'npm test' : `npm run test:${tier}`
}

/** Such a file only computes, on a virtual clock. It gets the CPU time that the tests which judge real time leave. */
export function isSimulation({ path }: TestFile): boolean {
  return /\/(simulation|explorer|enumeration|matrix|linearizability|sizes|seeded)\b|^lab\/test\/[^/]+$/.test(
    path,
  )
}
