import { describe, test } from 'node:test'
import { checkCell, FAULTS, ROLES } from './music.ts'
import { needsSlowDisk } from './slow-disk.ts'

// The cells mostly wait, so several run at a time.
describe('the music under a lasting fault', { skip: needsSlowDisk, concurrency: 2 }, () => {
  for (const fault of Object.keys(FAULTS) as (keyof typeof FAULTS)[]) {
    for (const role of ROLES) test(`${role}: ${fault}`, () => checkCell(fault, role))
  }
})
