import { spawnSync } from 'node:child_process'
import { accessSync, constants } from 'node:fs'
import { delimiter, isAbsolute, join } from 'node:path'

/**
 * The names under which Chromium and related browsers are installed. The headless shell comes first: a whole browser
 * builds a window for each test, which takes a second of CPU time.
 */
const NAMES = [
  'chromium-headless-shell',
  'chromium',
  'chromium-browser',
  'google-chrome',
  'google-chrome-stable',
  'chrome',
]
const MAC = '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome'

/** The path of a Chromium on this machine: the one in `CHROMIUM`, or the first that is found. Null if there is none. */
export function findChromium(): string | null {
  const named = process.env['CHROMIUM'] ?? ''
  if (named !== '') {
    const found = isAbsolute(named) ? runnable(named) : onPath(named)
    if (found === null) throw new Error(`CHROMIUM is ${named}, which cannot be run`)
    return found
  }
  return findProgram(NAMES) ?? runnable(MAC)
}

/** The path of the first of these programs that is installed. Null if there is none. */
export function findProgram(names: readonly string[]): string | null {
  for (const name of names) {
    const found = onPath(name)
    if (found !== null) return found
  }
  return null
}

/**
 * Like `findChromium`, but installs Chromium if it is missing. This needs root on Debian. Otherwise it throws an error
 * that says what to do.
 */
export function chromiumOrInstall(): string {
  const found = findChromium()
  if (found !== null) return found
  const isRoot = process.getuid?.() === 0
  if (!isRoot || onPath('apt-get') === null) {
    throw new Error(
      'No Chromium found. Install one (Debian: apt-get install chromium-headless-shell fonts-liberation) or set CHROMIUM to its path.',
    )
  }
  console.log('no Chromium found: installing it')
  apt('update', '-qq')
  apt(
    'install',
    '-y',
    '-qq',
    '--no-install-recommends',
    'chromium-headless-shell',
    'fonts-liberation',
    'fonts-noto-color-emoji',
  )
  const installed = findChromium()
  if (installed === null) throw new Error('apt-get installed Chromium, but it is not found')
  return installed
}

/** Runs without a window and does not contact the makers of the browser. The sandbox does not work for root. */
export function chromiumFlags(): readonly string[] {
  return [
    ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
    '--disable-gpu',
    '--disable-quic',
    '--no-first-run',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
    '--disable-dev-shm-usage', // containers have only 64 MiB of it
    '--force-color-profile=srgb',
  ]
}

function apt(...words: readonly string[]): void {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }
  const { status, stderr } = spawnSync('apt-get', words, { env, encoding: 'utf8' })
  if (status !== 0) throw new Error(`apt-get ${words.join(' ')} failed:\n${stderr}`)
}

function onPath(name: string): string | null {
  for (const folder of (process.env['PATH'] ?? '').split(delimiter)) {
    const found = folder === '' ? null : runnable(join(folder, name))
    if (found !== null) return found
  }
  return null
}

function runnable(path: string): string | null {
  try {
    accessSync(path, constants.X_OK)
    return path
  } catch {
    return null
  }
}
