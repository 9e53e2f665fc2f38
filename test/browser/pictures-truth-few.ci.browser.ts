import { test } from 'node:test'
import { holdAgainstTruth } from './pictures-truth.ts'

test('after 10 seeded changes and faults, the tiles and the cards agree with the participants', async (t) => {
  t.diagnostic(await holdAgainstTruth(Number(process.env['SEED'] ?? 1), 10))
})
