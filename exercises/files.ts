// The files that the user names. Each error is one sentence.
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { getSystemErrorMap } from 'node:util'

const MAX_SOURCE_BYTES = 1_000_000

export function readSource(path: string): string {
  try {
    const found = statSync(path)
    if (!found.isFile()) throw new Error('it is not a file')
    if (found.size > MAX_SOURCE_BYTES) throw new Error('it is larger than 1 MB')
    return decode(readFileSync(path))
  } catch (error) {
    throw new Error(`${path} cannot be read: ${reasonOf(error)}.`)
  }
}

/** Windows PowerShell saves UTF-16, with a byte order mark. */
function decode(bytes: Buffer): string {
  const mark = bytes.toString('hex', 0, 2)
  if (mark === 'feff') return new TextDecoder('utf-16be').decode(bytes)
  return new TextDecoder(mark === 'fffe' ? 'utf-16le' : 'utf-8').decode(bytes)
}

export function writeText(path: string, text: string, { overwrites = false } = {}): void {
  try {
    writeFileSync(path, text, { flag: overwrites ? 'w' : 'wx' })
  } catch (error) {
    throw new Error(`${path} was not written: ${reasonOf(error)}.`)
  }
}

function reasonOf(error: unknown): string {
  const { errno = 0, message } = error as NodeJS.ErrnoException
  return getSystemErrorMap().get(errno)?.[1] ?? message
}
