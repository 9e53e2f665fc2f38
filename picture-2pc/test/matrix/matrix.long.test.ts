import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, test } from 'node:test'
import type { Run } from './cell.ts'
import { faults } from './faults.ts'
import { moments } from './moments.ts'
import { matrixPage, roles, rowKey, runRow } from './table.ts'

const PAGE = join(import.meta.dirname, '../../../../docs/2PC-MATRIX.md')

describe('the fault matrix: crashes, pauses and network faults of each 2PC role at each protocol step', () => {
  const rows = new Map<string, readonly (readonly Run[])[]>()
  for (const moment of moments) {
    for (const [victim, role] of roles) {
      test(`a transaction stays atomic whichever fault hits the ${role} at this protocol step: ${moment.title}`, async () => {
        const row = await runRow(moment, victim)
        assert.equal(row.length, faults.length)
        rows.set(rowKey(moment, victim), row)
      })
    }
  }

  test('the documentation’s table of outcomes per fault and protocol step matches the outcomes observed in these tests', () => {
    assert.equal(rows.size, moments.length * roles.length)
    const page = matrixPage(rows)
    if (process.env['UPDATE_MATRIX'] === '1') {
      mkdirSync(dirname(PAGE), { recursive: true })
      writeFileSync(PAGE, page)
    }
    assert.equal(readFileSync(PAGE, 'utf8'), page, 'UPDATE_MATRIX=1 npm test -- matrix')
  })
})
