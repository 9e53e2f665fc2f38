import { tryLock as tryLockRange } from 'fs-native-extensions'

/** On Windows nobody else can read a locked range. So there it is one byte far behind the end of any file. */
const [OFFSET, LENGTH] = process.platform === 'win32' ? [2 ** 50, 1] : [0, 0]

/** Locks an open file until it is closed, exclusively unless `shared`. False: another holds the lock. */
export function tryLock(fd: number, options = { shared: false }): boolean {
  return tryLockRange(fd, OFFSET, LENGTH, options)
}
