import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Advice } from '../../cli/operator/advice.ts'
import type { Installation } from './installation.ts'

const MAX_ROUNDS = 40
/** A command that is refused names other commands, and those may do so again. */
const MAX_DEPTH = 3

/** Does what a sentence asks of a person. False: the sentence asks for nothing that it can do. */
interface Hands {
  obey(sentence: string): Promise<boolean>
}

/** Somebody who knows nothing about the clusters, and does what is printed. */
export class Operator {
  /** The clusters for which a loss was announced and then accepted. */
  readonly accepted = new Set<string>()
  /** The clusters that were restored from the backup. */
  readonly restored = new Set<string>()
  readonly #at: Installation
  readonly #backup: string
  readonly #hands: Hands | undefined

  constructor(at: Installation, backup: string, hands?: Hands) {
    this.#at = at
    this.#backup = backup
    this.#hands = hands
  }

  /** Mends the first fault of each cluster, until `doctor --verify` reports health. */
  async heal(): Promise<void> {
    for (let round = 0; round < MAX_ROUNDS; round++) {
      const { healthy, clusters } = await this.#at.doctor('--verify')
      if (healthy) return
      const mended = clusters.map(async ({ cluster, findings }) => {
        const fault = findings.find(({ severity }) => severity === 'fault')
        if (fault === undefined) return
        const isDone = await this.#follow(cluster, fault.next, 0)
        assert.ok(isDone, `nothing can be done about: ${fault.text}`)
      })
      await Promise.all(mended)
    }
    assert.fail(`doctor reports a fault after ${MAX_ROUNDS} rounds`)
  }

  /** Like a shell, it stops at a command that fails. False: the advice holds nothing to do. */
  async #follow(cluster: string, advice: readonly Advice[], depth: number): Promise<boolean> {
    let hasActed = false
    for (const each of advice) {
      if ('text' in each) hasActed = (await this.#hands?.obey(each.text)) || hasActed
      else if (await this.#type(cluster, each.command, depth)) hasActed = true
      else return true
    }
    return hasActed
  }

  /** Resolves with whether the next command of the same block would run. */
  async #type(cluster: string, command: string, depth: number): Promise<boolean> {
    const words = command
      .replace(/^npm (run )?(--silent )?(\S+)( --(?= ))?/, '$3')
      .split(' ')
      .map((word) => (word === 'FILE' ? this.#backup : word))
    const [word, ...more] = words
    if (word === 'doctor') return sleep(1000, false)
    if (word === 'start') return this.#at.start(...more).then(() => true)
    const { code, text } = await this.#at.run(words)
    if (word === 'restore' && code === 0) this.restored.add(cluster)
    // Alternatives are indented further. Only a restore needs one, to delete what stands in its way.
    const lines = [...text.matchAll(word === 'restore' ? /^ {4,6}(\S.*)$/gm : /^ {4}(\S.*)$/gm)]
    const printed = lines.flatMap(([, line = '']): Advice[] =>
      line.startsWith('$ ')
        ? line
            .slice(2)
            .split(' && ')
            .map((each) => ({ command: each }))
        : [{ text: line }],
    )
    if (printed.some((each) => 'command' in each && each.command.includes('--i-understand'))) {
      assert.match(text, /What may be lost:\n {2}! /)
      this.accepted.add(cluster)
    }
    if (depth < MAX_DEPTH) await this.#follow(cluster, printed, depth + 1)
    if (word === 'restore' && code !== 0 && depth === 0) await this.#type(cluster, command, 1)
    return code === 0 && printed.length === 0
  }
}
