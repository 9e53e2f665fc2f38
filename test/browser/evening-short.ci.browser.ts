import { test } from 'node:test'
import { playEvening } from './evening.ts'

test('in a short browser session with faults, writes shown as done exist once, and writes shown as failed do not', (t) =>
  playEvening(t, { musicNodes: 3, faultMs: 0, curious: 0 }))
