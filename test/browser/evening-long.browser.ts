import { test } from 'node:test'
import { needsThorough } from '../support/thorough.ts'
import { playEvening } from './evening.ts'

// A fault outlasts the keepalive, so that the nodes also give up their connections to a paused one.
test(
  'in a long browser session with faults, each write shown as successful is applied exactly once, and none shown as failed is applied',
  { skip: needsThorough },
  (t) => playEvening(t, { musicNodes: 5, faultMs: 20_000, curious: 1 }),
)
