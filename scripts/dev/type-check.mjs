import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { root } from '../../cli/ready.mjs'
import { compiler } from '../compile.mjs'

const MAX_LINES = 20
const TIMEOUT_MS = 300_000

/** Checks the types of a project while the nodes run, and shows the errors. */
export class TypeCheck {
  /** @type {string[]} The first line of each error that the last check has found. */
  errors = []
  #project
  #say
  #isWanted = false
  #runs = false

  /**
   * @param {string} project its tsconfig
   * @param {(text: string) => void} say
   */
  constructor(project, say) {
    this.#project = project
    this.#say = say
  }

  /** If a check runs already, its result is out of date, and another one follows it. */
  async request() {
    this.#isWanted = true
    if (this.#runs) return
    this.#runs = true
    let lines = []
    while (this.#isWanted) {
      this.#isWanted = false
      lines = await this.#compile()
    }
    this.#runs = false
    if (lines.length > 0) {
      const more = lines.length > MAX_LINES ? ['… npm run check lists all.'] : []
      const heading = 'Type errors. The code runs all the same:'
      this.#say([heading, ...lines.slice(0, MAX_LINES), ...more].join('\n'))
    } else if (this.errors.length > 0) this.#say(`No more type errors in ${this.#project}.`)
    this.errors = lines.filter((line) => /^(?:\S.*)?error TS\d+/.test(line))
  }

  /** @returns {Promise<string[]>} */
  #compile() {
    const memo = join(root, 'node_modules/.cache', `${this.#project}.tsbuildinfo`)
    const options = ['--noEmit', '--incremental', '--tsBuildInfoFile', memo, '--pretty', 'false']
    return new Promise((resolve) => {
      execFile(
        process.execPath,
        [compiler, '-p', this.#project, ...options],
        { cwd: root, timeout: TIMEOUT_MS },
        (_, stdout) => resolve(stdout.split(/\r?\n/).filter((line) => line !== '')),
      )
    })
  }
}
