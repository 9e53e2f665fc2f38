import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Installation } from './installation.ts'

const MAX_ROUNDS = 40
/** A command that is refused names other commands, and those may do so again. */
const MAX_DEPTH = 3

/** Somebody who knows nothing about the clusters, and types the commands that are printed. */
export class Operator {
  /** The clusters for which a loss was announced and then accepted. */
  readonly accepted = new Set<string>()
  /** The clusters that were restored from the backup. */
  readonly restored = new Set<string>()
  readonly #at: Installation
  readonly #backup: string

  constructor(at: Installation, backup: string) {
    this.#at = at
    this.#backup = backup
  }

  /** Mends the first fault of each cluster, until `doctor --verify` reports health. */
  async heal(): Promise<void> {
    for (let round = 0; round < MAX_ROUNDS; round++) {
      const { healthy, clusters } = await this.#at.doctor('--verify')
      if (healthy) return
      const mended = clusters.map(async ({ cluster, findings }) => {
        const fault = findings.find(({ severity }) => severity === 'fault')
        if (fault === undefined) return
        const commands = fault.next.flatMap((each) => ('command' in each ? [each.command] : []))
        assert.ok(commands.length > 0, `there is no command for: ${fault.text}`)
        await this.#type(cluster, commands, 0)
      })
      await Promise.all(mended)
    }
    assert.fail(`doctor reports a fault after ${MAX_ROUNDS} rounds`)
  }

  async #type(cluster: string, commands: readonly string[], depth: number): Promise<void> {
    for (const command of commands) {
      const words = command
        .replace(/^npm (run )?(--silent )?(\S+)( --(?= ))?/, '$3')
        .split(' ')
        .map((word) => (word === 'FILE' ? this.#backup : word))
      const [word, ...more] = words
      if (word === 'doctor') return sleep(1000)
      if (word === 'start') {
        await this.#at.start(...more)
        continue
      }
      const { code, text } = await this.#at.run(words)
      if (word === 'restore' && code === 0) this.restored.add(cluster)
      const printed = [...text.matchAll(/^ {4}\$ (.+)$/gm)].flatMap(([, each = '']) =>
        each.split(' && '),
      )
      if (printed.some((each) => each.includes('--i-understand'))) {
        assert.match(text, /What may be lost:\n {2}! /)
        this.accepted.add(cluster)
      }
      if (depth < MAX_DEPTH) await this.#type(cluster, printed, depth + 1)
      if (word === 'restore' && code !== 0 && depth === 0) await this.#type(cluster, [command], 1)
    }
  }
}
