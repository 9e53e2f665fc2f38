import { test } from 'node:test'
import { holdAgainstTruth } from './truth.ts'

test('cluster page: after each of a few faults, it shows the leader, the majority, the cuts and the roles as the nodes have them', async () => {
  await holdAgainstTruth(1, 4)
})
