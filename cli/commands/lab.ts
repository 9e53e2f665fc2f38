import { spawn } from 'node:child_process'
import { join } from 'node:path'

const OPENERS: Readonly<Record<string, readonly string[]>> = {
  darwin: ['open'],
  win32: ['cmd', '/c', 'start', ''],
}

/** Opens the lab, which is one file, in the browser of this machine. */
export function lab(): void {
  const page = join(import.meta.dirname, '../../web/lab/lab.html')
  console.log(`The lab is this file:\n${page}`)
  console.log(
    'If no browser opens it, open it yourself, here or on another machine: it needs nothing else.',
  )
  const [command = '', ...words] = OPENERS[process.platform] ?? ['xdg-open']
  const opener = spawn(command, [...words, page], { stdio: 'ignore', detached: true })
  opener.once('error', () => undefined) // this machine has no browser
  opener.unref()
}
