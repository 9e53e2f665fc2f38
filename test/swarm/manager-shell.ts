import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { machine } from './machines.ts'

const ROOT = join(import.meta.dirname, '../../..')

export interface Result {
  readonly code: number | null
  readonly output: string
}

/** A shell on the first machine, in the root of the project. Its `docker` and `ssh` call the program in MACHINES. */
export class ManagerShell {
  readonly #folder: string
  /** All that its commands have printed. */
  transcript = ''

  private constructor(folder: string) {
    this.#folder = folder
  }

  static async open(folder: string): Promise<ManagerShell> {
    const program = process.env['MACHINES'] ?? ''
    const path = program.includes('/') ? resolve(ROOT, program) : program
    const run = `PATH='${process.env['PATH']}' exec '${path}' run`
    const hosts = []
    for (const number of [1, 2, 3]) {
      const name = await machine('run', number, 'info', '--format', '{{.Name}}')
      hosts.push(`${name}) shift 2; ${run} ${number} "$@" ;;`)
    }
    const scripts = { docker: `${run} 1 "$@"`, ssh: `case $1 in ${hosts.join(' ')} esac; exit 255` }
    for (const [name, script] of Object.entries(scripts)) {
      await writeFile(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
    }
    return new ManagerShell(folder)
  }

  /** Runs a printed command on the stack of the test, in place of `music`. `signal` kills it, with all its processes. */
  async run(command: string, signal?: AbortSignal): Promise<Result> {
    const line = command.replace(/(?<!test-)\bmusic_/g, 'test-music_')
    const child = spawn('bash', ['-c', `exec 2>&1\n${line}`], {
      cwd: ROOT,
      env: { ...process.env, PATH: `${this.#folder}:${process.env['PATH']}` },
      stdio: ['ignore', 'pipe', 'inherit'],
      detached: true,
    })
    signal?.addEventListener('abort', () => child.pid && process.kill(-child.pid, 'SIGKILL'))
    const [output] = await Promise.all([text(child.stdout), once(child, 'exit')])
    this.transcript += output
    return { code: child.exitCode, output }
  }

  /** Resolves with the output of a command that must succeed. */
  async succeed(command: string): Promise<string> {
    const { code, output } = await this.run(command)
    if (code !== 0) throw new Error(`exit code ${code}: ${command}\n${output}`)
    return output.trim()
  }
}
