// A list that was written from known songs reads back as these songs.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { type ListOptions, ListRefused } from '../decision.ts'
import { anySongs, FORMS, type Song } from './forms.ts'
import { open, songs } from './read.ts'

const RUNS = { seed: 1, numRuns: 30 }

function expected(known: readonly Song[], isTimed: boolean): string[] {
  return known.map(
    ({ title, artist, seconds }) => `${title} / ${artist} / ${isTimed ? seconds : 0}`,
  )
}

for (const [name, { file, isTimed, write }] of Object.entries(FORMS)) {
  test(`playlist import: random songs written as a ${name} playlist are read back unchanged, with default options or those a warning suggests`, async () => {
    const readsBack = async (known: Song[]) => {
      const list = write(known)
      const { warnings } = (await open(list, {}, file)).decision
      for (const options of [{}, ...warnings.flatMap(({ fixes }) => fixes.slice(0, 1))]) {
        assert.deepEqual(await songs(list, options, file), expected(known, isTimed))
      }
    }
    await fc.assert(fc.asyncProperty(anySongs, readsBack), RUNS)
  })
}

/** The options after the first advice was followed, again and again until there is none. */
async function followed(list: string, options: ListOptions = {}, left = 4): Promise<ListOptions> {
  const advice = await open(list, options).then(
    ({ decision }) => decision.warnings[0],
    (error) => (error instanceof ListRefused ? error : Promise.reject(error)),
  )
  if (advice === undefined) return options
  assert(left > 0, advice.reason)
  return followed(list, { ...options, ...advice.fixes[0] }, left - 1)
}

const NO_DURATIONS: Readonly<Record<string, (at: number) => number | string>> = {
  'numbers of rows': (at) => at + 1,
  'numbers of rows from 201': (at) => at + 201,
  'ids with gaps': (at) => 150_000 + 7 * at,
  'catalogue numbers': (at) => 203_114 + ((at * 7919) % 9000),
  'numbers of pages': (at) => 180 + ((at * 17) % 90),
  ranks: (at) => 300 - at,
  'numbers of tracks': (at) => (at % 14) + 1,
  tempos: (at) => 90 + ((at * 17) % 50),
  years: (at) => 1960 + ((at * 17) % 50),
  'places in a mix': (at) => `${at * 3}:00`,
}

for (const [what, number] of Object.entries(NO_DURATIONS)) {
  test(`playlist import: a column of ${what} is not read as song lengths, even with the flags that the importer’s errors suggest`, async () => {
    const known = Array.from({ length: 70 }, (_, at) => ({
      title: `Song No. ${at}`,
      artist: `The ${at % 5} Larks`,
      seconds: 0,
    }))
    for (const heading of ['', '값;제목;가수\n']) {
      for (const columns of ['012', '120', '021', '12', '21']) {
        const row = (cells: readonly unknown[]) =>
          [...columns].map((at) => cells[Number(at)]).join(';')
        const rows = known.map(({ title, artist }, at) => row([number(at), title, artist]))
        const list = [...(heading ? [row(heading.trim().split(';'))] : []), ...rows].join('\n')
        assert.deepEqual(await songs(list, await followed(list)), expected(known, false), list)
      }
    }
  })
}
