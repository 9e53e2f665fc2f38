import { execFileSync } from 'node:child_process'
import { cpus, totalmem, version } from 'node:os'

/** Where and with what a figure was measured. */
export function machine() {
  return {
    cores: cpus().length,
    cpu: cpus()[0]?.model ?? 'unknown',
    memoryGiB: Math.round(totalmem() / 2 ** 30),
    kernel: version(),
    node: process.version,
    date: new Date().toISOString(),
  }
}

/** If something here was changed and not committed, the figures are not those of the commit, and the result says so. */
const CODE = ['common', 'music-raft', 'picture-2pc', 'protos', 'package-lock.json']

/** The version and the commit of a checkout. */
export function commit(checkout = '.'): string {
  const git = (...args: readonly string[]) =>
    execFileSync('git', args, { cwd: checkout, encoding: 'utf8', stdio: 'pipe' }).trim()
  try {
    const { version: number } = JSON.parse(git('show', 'HEAD:package.json'))
    const head = `${number} (${git('rev-parse', '--short', 'HEAD')})`
    return git('status', '--porcelain', '--', ...CODE) === '' ? head : `${head} with changes`
  } catch {
    return 'unknown'
  }
}
