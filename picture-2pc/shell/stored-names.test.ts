import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { begun, coordinator, hasPicture, participant } from '../protocol/test/build.ts'
import { parseStored, stringifyStored } from './stored-names.ts'

const at = { log: 'c.1', incarnation: 'c.1', position: 1 }
const AT = '{"log":"c.1","run":"c.1","position":1}'

test('2PC log records and checkpoints keep the on-disk field names of earlier releases', () => {
  const heuristic = { type: 'heuristicDecision', transactionId: 'T1', decision: 'abort' } as const
  const { pictures: _, ...state } = participant([hasPicture, heuristic]).state.snapshot()
  const [start, accept] = begun('n1')
  const last = { type: 'participant', node: 'n1', logPosition: at } as const
  for (const [value, stored] of [
    [start, '{"type":"start","run":"n1.1"}'],
    [accept, `{"type":"follow","coordinatorId":"c","place":${AT}}`],
    [heuristic, '{"type":"byHand","transactionId":"T1","decision":"abort"}'],
    [last, `{"type":"member","node":"n1","place":${AT}}`],
    [{ list: 'heuristicDecisions', elements: [] }, '{"list":"byHand","elements":[]}'],
    [
      state,
      '{"lineage":{"log":"n1.1","position":4,"runs":[["n1.1",0]]},"prepared":[],"committed":[],' +
        '"coordinators":[["c",{"log":"c.1","run":"c.1","position":1,"committed":null}]],' +
        '"byHand":[["T1","abort"]],"lacksPictures":false,"history":{"id":"","commits":0}}',
    ],
    [
      coordinator([last]).snapshot(),
      `{"lineage":{"log":"c.2","position":2,"runs":[["c.2",1]]},"members":[["n1",${AT}]],"unfinished":[]}`,
    ],
  ] as const) {
    assert.equal(stringifyStored(value), stored)
    assert.deepEqual(parseStored(stored), value)
  }
})

test('picture names that look like JSON fragments are written to disk and read back unchanged', () => {
  const words = ['run', 'incarnation', 'type', 'follow', 'accept', '"', '":', '":"', '\\', ',', '{']
  const name = fc.array(fc.constantFrom(...words), { maxLength: 12 }).map((all) => all.join(''))
  fc.assert(
    fc.property(name, name, (filename, key) => {
      const record = { filename, type: 'delete', requestKey: { key }, pictures: [[filename, key]] }
      assert.equal(stringifyStored(record), JSON.stringify(record))
      assert.deepEqual(parseStored(JSON.stringify(record)), record)
    }),
    { numRuns: 5_000 },
  )
})
