// node scripts/run.mjs .test-build/test/released/record-lists.js CHECKOUT
// Adds what a release has to protos.txt and fields.txt. The checkout must be built.
import { join, resolve } from 'node:path'
import { jsonFields } from './json-fields.ts'
import { addTo } from './promised.ts'
import { protoLines } from './proto-lines.ts'

const checkout = resolve(process.argv[2] ?? '.')
addTo('protos.txt', protoLines(join(checkout, 'protos')))
addTo('fields.txt', await jsonFields(checkout))
