import { readFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { quoted } from '../common/quoted.ts'

/** Makes a whole command of a subcommand and its arguments, as people write it here. */
export type CommandFormatter = (words: string) => string

/** In a checkout, people call it through npm. */
export function byNpm(words: string, platform: NodeJS.Platform = process.platform): string {
  const [word = '', ...more] = words.split(' ')
  const script = { client: 'run --silent client', start: 'start' }[word] ?? `run ${word}`
  if (more.length === 0 && word !== 'client') return `npm ${script}`
  // In PowerShell, `npm` is a script that loses the `--`. `npm.cmd` works in every shell of Windows.
  return [platform === 'win32' ? 'npm.cmd' : 'npm', script, '--', ...more].join(' ')
}

/** An installed program is called by its name. Only npx finds one that was not installed with -g. */
export function byName(root: string, environment: NodeJS.ProcessEnv): CommandFormatter {
  const isNpx = environment['npm_lifecycle_event'] === 'npx'
  const command = isNpx ? byNpx(packageOfNpx(root)) : 'votelab'
  return (words) => `${command} ${words}`
}

/** npm 12 refuses a Git address without this option. */
function byNpx(source: string): string {
  const isGit = /^(?:git[+:@]|(?:github|gitlab|bitbucket|gist):)|\.git(?:#|$)/.test(source)
  return `npx ${isGit ? '--allow-git=all ' : ''}${quoted(source)}`
}

/** A command only finds the clusters if it names the same data. */
export function withData(called: CommandFormatter, data: string): CommandFormatter {
  return (words) => called(words.replace(/^\S+/, (word) => `${word} --data ${quoted(data)}`))
}

/** The beginning of every command, with WORD in place of the subcommand. Arguments can be appended. */
export function template(called: CommandFormatter): string {
  return called('WORD ARGUMENT').slice(0, -' ARGUMENT'.length)
}

/** npx notes in its cache what it has installed there: a file, a Git address or a version in the registry. */
function packageOfNpx(root: string): string {
  const cache = join(root, '../..')
  if (basename(dirname(cache)) !== '_npx') return 'votelab'
  const { _npx, dependencies } = JSON.parse(readFileSync(join(cache, 'package.json'), 'utf8'))
  // npm 11 also notes the arguments that were typed, and npm 10 does not.
  if (_npx?.packages?.length === 1) return _npx.packages[0]
  const source: string = dependencies?.votelab ?? ''
  if (source.startsWith('file:')) return `file:${resolve(cache, source.slice('file:'.length))}`
  return source.includes(':') ? source : 'votelab'
}
