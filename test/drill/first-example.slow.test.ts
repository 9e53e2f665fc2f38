// The example at the top of DISKS.md, typed into real nodes.
import assert from 'node:assert/strict'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { stripVTControlCharacters } from 'node:util'
import { eventually } from '../support/child.ts'
import { needsLinux } from '../support/needs.ts'
import { Installation } from './installation.ts'
import { missing, write } from './users.ts'

const manual = readFileSync(join(import.meta.dirname, '../../../docs/DISKS.md'), 'utf8')
const example = manual.split('## An example')[1]?.split('\n## ')[0] ?? ''
/** Each command, with the output that the manual shows for it. */
const STEPS = [...example.matchAll(/^\$ (.*)\n((?:(?!\$ |```).*\n)*)/gm)]

/** Leaves out lines of progress, the option `--data`, and what differs from run to run. */
function comparable(text: string): string {
  return stripVTControlCharacters(text.replace(/\r+\n/g, '\n').replace(/^.*\r/gm, ''))
    .replace(/^music: (waiting|reading|verifying) .*\n/gm, '')
    .replace(/ --data \S+/g, '')
    .replace(/cluster [\da-f-]{8,}/g, 'cluster ID')
    .replace(/entry \d+ of term \d+(, 1 track)?/, 'POSITION')
}

test('the commands of the first example in DISKS.md print what the page shows', {
  skip: needsLinux,
}, async () => {
  assert.equal(STEPS.length, 5)
  await using at = await Installation.create()
  await at.start('raft')
  await write(at, 'raft', 'song')
  await eventually('all nodes have joined', async () => (await at.doctor()).healthy)
  for (const [, command = '', shown = ''] of STEPS) {
    const removed = /^rm -r data\/(\S+)$/.exec(command)?.[1]
    if (removed !== undefined) {
      rmSync(join(at.data, removed), { recursive: true })
      continue
    }
    const words = command.replace(/^npm run (\S+) --/, '$1').split(' ')
    if (words[0] === 'repair') {
      assert.equal(comparable(await at.answer(words, 'y')), comparable(shown))
      continue
    }
    // As the page says, doctor may first report an election, or a node that still catches up.
    await eventually(`${command} prints:\n${shown}`, async (see) => {
      return see(comparable((await at.run(words)).text)) === comparable(shown)
    })
  }
  assert.deepEqual(await missing(at, 'raft', ['song']), [])
})
