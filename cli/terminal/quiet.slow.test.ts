import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Installation, MAIN } from '../../test/drill/installation.ts'
import { eventually } from '../../test/support/child.ts'
import { watchProcess } from '../../test/support/leftovers.ts'

const [COLUMNS, ROWS] = [100, 30]
const skip =
  spawnSync('script', ['--version']).status !== 0 &&
  'the terminal is made by the script command of Linux'

/** Each drawing erases the footer, and writes the new lines and the footer. */
function read(output: string): { log: string[]; footer: string[] } {
  const drawings = output.replaceAll('\r', '').split('\x1b[J').slice(1, -1)
  const rowsOf = (text = '') => text.split('\n').filter((row) => row !== '')
  const footerAt = (text = '') => text.search(/^─/m)
  const last = drawings.at(-1) ?? ''
  return {
    log: drawings.flatMap((text) => rowsOf(text.slice(0, footerAt(text)))),
    footer: rowsOf(last.slice(footerAt(last))),
  }
}

test('npm start: an idle terminal is quiet, and a delete or a song fits on 100 × 30', {
  skip,
}, async (context) => {
  await using at = await Installation.create()
  const command = `stty cols ${COLUMNS} rows ${ROWS}; exec "$NODE" "$MAIN" start --data "$DATA"`
  const env = {
    PATH: process.env['PATH'],
    NO_COLOR: '1',
    NODE: process.execPath,
    MAIN,
    DATA: at.data,
  }
  const terminal = watchProcess(spawn('script', ['-qec', command, '/dev/null'], { env }))
  context.after(() => terminal.kill('SIGKILL'))
  let output = ''
  terminal.stdout.setEncoding('utf8').on('data', (text) => {
    output += text
  })
  const footerHas = (pattern: RegExp) =>
    eventually(`the footer has ${pattern}`, (see) =>
      pattern.test(see(read(output).footer.join('\n'))),
    )
  /** What is printed from now on, until there are two seconds without a line. */
  const printedBy = async (act: () => Promise<unknown>) => {
    const from = read(output).log.length
    await act()
    await eventually('it is quiet', async (see) => {
      const { length } = read(output).log
      await sleep(2000)
      return see(read(output).log).length === length
    })
    return read(output).log.slice(from)
  }
  const assertFits = (lines: readonly string[]) => {
    const rows = lines.reduce((sum, line) => sum + Math.ceil(line.length / COLUMNS), 0)
    assert.ok(rows + read(output).footer.length <= ROWS, lines.join('\n'))
  }

  await footerHas(/raft-node\d leads in term \d+/)
  await eventually('both clusters are healthy', async (see) => see(await at.doctor()).healthy)
  const body = new FormData()
  body.set('file', new Blob(['bytes']), 'demo.png')
  await printedBy(() => at.fetch('http-node1', '/upload', { method: 'POST', body }))

  const deleted = await printedBy(() =>
    at.fetch('http-node1', '/delete-2pc/demo.png', { method: 'DELETE' }),
  )
  assert.equal(deleted.length, 19, deleted.join('\n'))
  assertFits(deleted)
  const added = await printedBy(() =>
    at.succeed('client', 'add', '--id', '123', '--title', 'Retry'),
  )
  assert.equal(added.filter((line) => line.endsWith('cmd=ADD')).length, 5)
  assertFits(added)

  terminal.stdin.write('h')
  await eventually('heartbeats are shown', (see) =>
    see(read(output).log).some((line) => line.endsWith('heartbeat')),
  )
  terminal.stdin.write('0')
  await footerHas(/h hides \d+ heartbeats.*0:raft-node6 runs/s)
  terminal.stdin.write('\x03')
  assert.deepEqual(await once(terminal, 'exit'), [0, null])
})
