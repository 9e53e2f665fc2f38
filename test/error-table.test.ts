import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { status } from '@grpc/grpc-js'
import { REFUSALS } from '../cli/gateway/refusal.ts'
import { catalogue } from '../common/errors.ts'

const PAGE = join(import.meta.dirname, '../../docs/ERRORS.md')
const HEAD = '| HTTP | code | gRPC | message |\n|---|---|---|---|\n'

test('docs/ERRORS.md lists every error code; UPDATE=1 npm test -- error-table writes the table', () => {
  const rows = [
    ...Object.entries(catalogue).map(([code, row]) => [
      row.http,
      code,
      `\`${status[row.grpc]}\``,
      row.message,
    ]),
    ...Object.entries(REFUSALS).map(([code, [http, , message]]) => [
      http,
      code,
      'only at a gateway',
      message,
    ]),
  ].map(
    ([http, code, grpc, message]) =>
      `| ${http} | \`${code}\` | ${grpc} | ${`${message}`.replaceAll('\\', '\\\\')} |\n`,
  )
  const page = readFileSync(PAGE, 'utf8').replaceAll('\r\n', '\n')
  const expected = page.slice(0, page.indexOf(HEAD)) + HEAD + rows.sort().join('')
  if (process.env['UPDATE'] === '1') writeFileSync(PAGE, expected)
  else assert.equal(page, expected)
})
