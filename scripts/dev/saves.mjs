// Tells which sources were saved. It watches folders and not files, because many editors save by replacing the file.
import { existsSync, readdirSync, watch } from 'node:fs'
import { join, posix } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

const FOLDERS = ['cli', 'common', 'music-raft', 'picture-2pc', 'protos']
const SOURCE = /^[^.#].*\.(tsx?|m?js|json|proto|css|html|svg)$/
const NOT_BUILT = /\.test\.ts$|(^|\/)(test|bench|node_modules)$|^protos\/types/
/** "Save all" and a formatter write several times. */
const SETTLE_MS = 100

export class Saves {
  #root
  /** @type {Set<string>} */
  #paths = new Set()
  /** @type {import('node:fs').FSWatcher[]} */
  #watchers = []
  #wake = () => undefined

  /** @param {string} root */
  constructor(root) {
    this.#root = root
    this.#watchFolders()
  }

  /**
   * Resolves with the paths that have changed since the last call, as soon as there is one.
   * @returns {Promise<string[]>}
   */
  async next() {
    if (this.#paths.size === 0) await new Promise((resolve) => (this.#wake = resolve))
    await sleep(SETTLE_MS)
    this.#watchFolders() // there may be new ones
    const paths = [...this.#paths]
    this.#paths.clear()
    return paths
  }

  #watchFolders() {
    const old = this.#watchers
    this.#watchers = []
    for (const folder of FOLDERS) this.#watch(folder)
    for (const watcher of old) watcher.close()
  }

  /** @param {string} folder */
  #watch(folder) {
    const path = join(this.#root, folder)
    if (NOT_BUILT.test(folder) || !existsSync(path)) return
    const watcher = watch(path, { persistent: false }, (_, name) => this.#note(folder, name ?? ''))
    this.#watchers.push(watcher.on('error', () => watcher.close())) // Windows, if the folder is deleted
    for (const entry of readdirSync(path, { withFileTypes: true })) {
      if (entry.isDirectory()) this.#watch(posix.join(folder, entry.name))
    }
  }

  /** @type {(folder: string, name: string) => void} */
  #note(folder, name) {
    const path = posix.join(folder, name)
    const isFolder = existsSync(join(this.#root, path, '/'))
    if (NOT_BUILT.test(path) || !(SOURCE.test(name) || isFolder)) return
    this.#paths.add(path)
    this.#wake()
  }
}
