import { test } from 'node:test'
import { playEvening } from './evening.ts'

test('a short evening: what the pages call done is there once, and what they call failed is not', (t) =>
  playEvening(t, { musicNodes: 3, faultMs: 0, curious: 0 }))
