import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, test } from 'node:test'
import type { Run } from './cell.ts'
import { faults } from './faults.ts'
import { moments } from './moments.ts'
import { matrixPage, roles, rowKey, runRow } from './table.ts'

const PAGE = join(import.meta.dirname, '../../../../docs/2PC-MATRIX.md')

describe('every moment × role × crash, pause, cut in, cut out, duplicate, reorder', () => {
  const rows = new Map<string, readonly (readonly Run[])[]>()
  for (const moment of moments) {
    for (const [victim, role] of roles) {
      test(`2PC stays atomic under each fault of the ${role} at this point: ${moment.title}`, async () => {
        const row = await runRow(moment, victim)
        assert.equal(row.length, faults.length)
        rows.set(rowKey(moment, victim), row)
      })
    }
  }

  test('the documented fault matrix matches what the code does', () => {
    assert.equal(rows.size, moments.length * roles.length)
    const page = matrixPage(rows)
    if (process.env['UPDATE_MATRIX'] === '1') {
      mkdirSync(dirname(PAGE), { recursive: true })
      writeFileSync(PAGE, page)
    }
    assert.equal(readFileSync(PAGE, 'utf8'), page, 'UPDATE_MATRIX=1 npm test -- matrix')
  })
})
