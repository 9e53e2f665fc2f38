// The files that the user names. Each error is one sentence.
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { getSystemErrorMap } from 'node:util'

const MAX_SOURCE_BYTES = 1_000_000

export function readSource(path: string): string {
  try {
    const found = statSync(path)
    if (!found.isFile()) throw new Error('it is not a file')
    if (found.size > MAX_SOURCE_BYTES) throw new Error('it is larger than 1 MB')
    return readFileSync(path, 'utf8')
  } catch (error) {
    throw new Error(`${path} cannot be read: ${reasonOf(error)}.`)
  }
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
