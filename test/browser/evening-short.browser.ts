import { test } from 'node:test'
import { playEvening } from './evening.ts'

test('in a short browser session with faults, each write shown as successful is applied exactly once, and none shown as failed is applied', (t) =>
  playEvening(t, { musicNodes: 3, faultMs: 0, curious: 0 }))
