import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { concurrency } from '../runner/budget.ts'
import { replay } from './replay.ts'
import { comparable, readTable, SECTIONS, titleOf } from './table.ts'

const { rows } = readTable()

describe('requests and commands get the same responses as those recorded from earlier releases', {
  concurrency,
}, () => {
  for (const section of SECTIONS) {
    test(section, async (t) => {
      for await (const [row, answer] of replay(section, rows[section])) {
        await t.test(titleOf(row), () => {
          assert.deepEqual(...comparable(answer, row))
        })
      }
    })
  }
})
