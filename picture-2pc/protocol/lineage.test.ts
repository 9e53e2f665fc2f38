import { strict as assert } from 'node:assert'
import { test } from 'node:test'
import { Lineage } from './lineage.ts'

function written(...incarnations: readonly (readonly [string, number])[]): Lineage {
  const lineage = new Lineage(null)
  for (const [incarnation, records] of incarnations) {
    lineage.begin(incarnation)
    for (let record = 0; record < records; record += 1) lineage.count()
  }
  return lineage
}

test('a log confirms that a given run of a node wrote it up to record N only if it holds that run’s records up to N, which exposes rollbacks', () => {
  const lineage = written(['A', 50], ['B', 10])
  assert.deepEqual(lineage.end, { log: 'A', incarnation: 'B', position: 60 })
  for (const [incarnation, position, covered] of [
    ['A', 50, true],
    ['A', 51, false],
    ['B', 60, true],
    ['B', 61, false],
    ['C', 1, false],
  ] as const) {
    assert.equal(lineage.covers({ incarnation, position }), covered, `${incarnation} ${position}`)
  }
})

test('a log restored from an older copy is told apart from the original, even after it has grown longer than the original', () => {
  const log = written(['A', 65])
  const copy = written(['A', 50], ['B', 100])
  assert.equal(copy.covers(log.end), false)
  assert.equal(log.covers(copy.end), false)
})

test('the record of how far a node’s log had grown before each restart survives being saved as JSON and loaded again', () => {
  const lineage = written(['A', 3], ['B', 4])
  const again = new Lineage(JSON.parse(JSON.stringify(lineage.snapshot())))
  assert.deepEqual(again.snapshot(), lineage.snapshot())
})
