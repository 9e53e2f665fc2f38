// What explains a failure: the logs of processes, and the traces of browsers. The runner gives each test file a folder for
// them, and keeps it if the file fails. Without the runner, as in the bench, nothing is written.
import type { ChildProcess } from 'node:child_process'
import { appendFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'

const folder = process.env['TEST_EVIDENCE']
delete process.env['TEST_EVIDENCE'] // a test that this one starts has no folder

/** A longer log is rotated once, so its end is always there. */
const MAX_LOG_BYTES = 8 * 1024 * 1024

/** It stays right while a test mocks the clock. */
export const wallTime = Date.now

export function timeOfDay(time = wallTime()): string {
  return new Date(time).toISOString().slice(11, 23)
}

export function evidencePath(name: string): string | null {
  return folder === undefined ? null : join(folder, name)
}

/** A path for a log or a trace that begins now. Such names sort by time. */
export function newEvidence(name: string): string | null {
  return evidencePath(`${wallTime()}-${name.replace(/[^\w.]+/g, '-')}`)
}

/** When a file of `newEvidence` began. NaN for other files. */
export function timeOfEvidence(name: string): number {
  return Number.parseInt(name, 10)
}

/** Returns a function that appends to a new log. */
export function openLog(name: string): (text: string | Uint8Array) => void {
  const path = newEvidence(`${name}.log`)
  let bytes = 0
  return (text) => {
    if (path === null) return
    try {
      if (bytes > MAX_LOG_BYTES) {
        renameSync(path, `${path}.earlier`)
        bytes = 0
      }
      bytes += text.length
      appendFileSync(path, text)
    } catch {
      // After Ctrl-C the runner has removed the folder, and this process must still end its children.
    }
  }
}

/** Logs the command of a process, what it prints into pipes, the signals that it gets from here, and its end. */
export function logProcess(child: ChildProcess, name: string, env: object): void {
  if (folder === undefined) return
  const log = openLog(`${name}-${child.pid}`)
  const note = (text: string) => log(`${timeOfDay()} # ${text}\n`)
  note([...Object.entries(env).map((pair) => pair.join('=')), ...child.spawnargs].join(' '))
  for (const stream of [child.stdout, child.stderr]) {
    if (stream === null) continue
    // A listener for `data` would make the stream flow, also in a test of a reader that has stalled.
    const push = stream.push.bind(stream)
    stream.push = (chunk: Buffer | null) => {
      if (chunk !== null) log(chunk)
      return push(chunk)
    }
  }
  const kill = child.kill.bind(child)
  child.kill = (signal = 'SIGTERM') => {
    const isSent = kill(signal)
    if (isSent) note(`the test sends ${signal}`)
    return isSent
  }
  child.once('close', (code, signal) => note(`ended with ${code ?? signal}`))
}
