import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import fc from 'fast-check'
import { createLogger, type LogFormat } from './logger.ts'

function logging(format: LogFormat, level = 'info') {
  const lines: string[] = []
  const destination = { write: (line: string) => lines.push(line) }
  return { lines, ...createLogger({ node: 'n1', level, format, destination }) }
}

test('the pretty log format has time, level and message on one line of plain text', () => {
  const { log, lines } = logging('pretty')
  log.info({ peer: 'n2' }, 'hello')
  log.error({ err: new Error('broken') }, 'it failed')
  assert.match(lines[0] ?? '', /^\d{4}-\d\d-\d\dT[\d:.]+Z INFO {2}hello\n$/)
  assert.match(lines[1] ?? '', /^\S+ ERROR it failed · Error: broken/)
  assert.equal(lines.length, 2)
})

test('the JSON log format has the message, its fields and the node', () => {
  const { log, lines } = logging('json')
  log.info({ peer: 'n2', rpc: 'X' }, 'hello')
  const { level, node, peer, rpc, msg } = JSON.parse(lines[0] ?? '') as Record<string, unknown>
  assert.deepEqual([level, node, peer, rpc, msg], [30, 'n1', 'n2', 'X', 'hello'])
})

test('messages below the log level are not written', () => {
  const { log, lines } = logging('pretty', 'warn')
  log.info('no')
  log.debug('no')
  log.warn('yes')
  assert.equal(lines.length, 1)
})

test('logger: untrusted text cannot inject a second log line', () => {
  fc.assert(
    fc.property(
      fc.string({ unit: 'binary' }),
      fc.constantFrom<LogFormat>('pretty', 'json'),
      (text, format) => {
        const { log, lines } = logging(format)
        log.info(`before ${text}\n2026 INFO forged\r\u2028\u2029\u0085\u001b[31m`)
        assert.equal(lines.length, 1)
        const body = (lines[0] ?? '').slice(0, -1)
        assert.doesNotMatch(body, /[\p{Cc}\u2028\u2029]/u)
      },
    ),
  )
})

test('logger: characters that reverse or hide text are escaped in messages, fields and errors', () => {
  const bidi = '\u061c\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069'
  const hidden =
    '\u00ad\u034f\u180e\u200b\u200c\u200d\u2060\u3164\ufe0f\ufeff\ufff9\u{e0041}\x7f\x9b'
  for (const character of bidi + hidden) {
    const name = `a\\${character}gnp.exe`
    for (const format of ['pretty', 'json'] as const) {
      const { log, lines } = logging(format)
      log.child({ peer: name }).error({ filename: name, err: new Error(name) }, name)
      const [line = ''] = lines
      assert.equal(line.includes(character), false, line)
      assert.match(line, /a\\+(\\u[0-9a-f]{4})+gnp\.exe/)
      if (format === 'pretty') continue
      const { peer, filename, msg } = JSON.parse(line) as Record<string, unknown>
      assert.deepEqual([peer, filename, msg], [name, name, name])
    }
  }
})

test('logger: names in any script, and emoji, are logged as they are', () => {
  const name = 'Cafe\u0301 日本 שלום مرحبا \u2764\ufe0f \u{1f469}\u{1f3fd}\u200d\u{1f4bb}.png'
  for (const format of ['pretty', 'json'] as const) {
    const { log, lines } = logging(format)
    log.info(name)
    assert.ok(lines[0]?.includes(name), format)
  }
})

test('logger: a process can log to a terminal that another user owns, as after su', {
  skip:
    (process.platform !== 'linux' || process.getuid?.() !== 0) &&
    'only root can start a process as another user, and `script` of Linux makes the terminal',
}, async () => {
  const logger = pathToFileURL(join(import.meta.dirname, 'logger.js')).href
  // The user changes after the import, because another user may not be allowed to read this checkout.
  const PROGRAM = `import(${JSON.stringify(logger)}).then(({ createLogger }) => {
    process.setuid(65534)
    const { log, flush } = createLogger({ node: 'n', level: 'info', format: 'pretty' })
    log.info(process.getuid() + ' writes')
    flush()
  })`
  const node = `${process.execPath} -e "$PROGRAM"`
  const env = { PATH: process.env['PATH'], PROGRAM }
  const { stdout } = await promisify(execFile)('script', ['-qec', node, '/dev/null'], { env })
  assert.match(stdout, /INFO {2}65534 writes/)
})
