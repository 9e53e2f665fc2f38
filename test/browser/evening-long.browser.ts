import { test } from 'node:test'
import { needsThorough } from '../thorough.ts'
import { playEvening } from './evening.ts'

// A fault outlasts the keepalive, so that the nodes also give up their connections to a paused one.
test(
  'in a long browser session with faults, writes shown as done exist once, and writes shown as failed do not',
  { skip: needsThorough },
  (t) => playEvening(t, { musicNodes: 5, faultMs: 20_000, curious: 1 }),
)
