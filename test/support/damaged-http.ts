import assert from 'node:assert/strict'
import { connect } from 'node:net'
import fc from 'fast-check'
import { damaged, LOOK } from './decoder.ts'

const WORDS = [
  '\r\n',
  '\r\n\r\n',
  '%',
  '%00',
  '..',
  '\0',
  '__proto__',
  '?',
  '&',
  'HTTP/1.1',
  'ffffffff',
]
  .concat(['content-length: 0\r\n', 'transfer-encoding: chunked\r\n', 'expect: 100-continue\r\n'])
  .concat(['origin: http://a\r\n', 'if-none-match: *\r\n', 'sec-fetch-site: cross-site\r\n'])
const AT_ONCE = 8
/** A request that is not whole is given up after this silence. */
const SILENCE_MS = 100
const END_MS = 20_000

/**
 * Sends damaged requests, several at the same time, each on a connection of its own. Whatever arrives,
 * the server never answers with an internal error, and the connection ends.
 */
export async function assertNoRequestBreaks(
  port: number,
  valid: readonly (string | Buffer)[],
  words: readonly string[] = [],
): Promise<void> {
  const request = fc.constantFrom(...valid.map((each) => Buffer.from(each)))
  const requests = fc.array(damaged(request, [...WORDS, ...words]), {
    minLength: AT_ONCE,
    maxLength: AT_ONCE,
  })
  await fc.assert(
    fc.asyncProperty(requests, async (all) => {
      const answers = await Promise.all(all.map((bytes) => answered(port, bytes)))
      for (const answer of answers) assert.doesNotMatch(answer, /^HTTP\/1\.1 500/m)
    }),
    { ...LOOK, numRuns: Math.ceil(LOOK.numRuns / AT_ONCE) },
  )
}

/** What came back until the connection ended. */
function answered(port: number, bytes: Buffer): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1')
    const late = setTimeout(() => {
      socket.destroy()
      reject(new Error('the connection was left open'))
    }, END_MS)
    let text = ''
    socket.on('data', (chunk) => {
      text += chunk.toString('latin1')
    })
    socket.on('error', () => undefined)
    socket.setTimeout(SILENCE_MS, () => socket.end())
    socket.once('close', () => {
      clearTimeout(late)
      resolve(text)
    })
    socket.write(bytes)
  })
}
