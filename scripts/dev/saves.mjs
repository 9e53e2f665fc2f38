// Tells which sources were saved. It watches folders and not files, because many editors save by replacing the file.
// An event only starts a comparison of the contents, because a chmod causes one too, and on Windows even a read.
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync, watch } from 'node:fs'
import { join, posix } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

const FOLDERS = ['cli', 'common', 'music-raft', 'picture-2pc', 'protos']
const SOURCE = /^[^.#].*\.(tsx?|m?js|json|proto|css|html|svg)$/
const NOT_BUILT = /\.test\.ts$|(^|\/)(test|bench|node_modules)$|^protos\/types/
/** "Save all" and a formatter write several times. */
const SETTLE_MS = 100

export class Saves {
  #root
  /** @type {Map<string, { stamp: string, hash: string }>} */
  #sources = new Map()
  /** @type {import('node:fs').FSWatcher[]} */
  #watchers = []
  #hasEvent = false
  #wake = () => undefined

  /** @param {string} root */
  constructor(root) {
    this.#root = root
    this.#scan()
  }

  /**
   * Resolves with the files that were changed, added or deleted since the last call, as soon as there is one.
   * @returns {Promise<string[]>}
   */
  async next() {
    for (;;) {
      if (!this.#hasEvent) await new Promise((resolve) => (this.#wake = resolve))
      await sleep(SETTLE_MS)
      this.#hasEvent = false
      const changed = this.#scan()
      if (changed.length > 0) return changed
    }
  }

  /** Watches the folders that there are now. Returns the files whose content is not that of the last scan. */
  #scan() {
    const old = this.#watchers.length
    const paths = FOLDERS.flatMap((folder) => this.#watch(folder))
    for (const watcher of this.#watchers.splice(0, old)) watcher.close()
    const before = this.#sources
    this.#sources = new Map(paths.map((path) => [path, this.#versionOf(path)]))
    return [...new Set([...before.keys(), ...paths])].filter(
      (path) => before.get(path)?.hash !== this.#sources.get(path)?.hash,
    )
  }

  /**
   * Returns the sources in this folder and below it.
   * @param {string} folder
   * @returns {string[]}
   */
  #watch(folder) {
    const path = join(this.#root, folder)
    if (!existsSync(path)) return []
    const watcher = watch(path, { persistent: false }, () => {
      this.#hasEvent = true
      this.#wake()
    })
    this.#watchers.push(watcher.on('error', () => watcher.close())) // Windows, if the folder is deleted
    return readdirSync(path, { withFileTypes: true }).flatMap((entry) => {
      const inner = posix.join(folder, entry.name)
      if (NOT_BUILT.test(inner)) return []
      if (entry.isDirectory()) return this.#watch(inner)
      return SOURCE.test(entry.name) ? [inner] : []
    })
  }

  /** @param {string} source */
  #versionOf(source) {
    const path = join(this.#root, source)
    try {
      const { ino, size, mtimeMs, ctimeMs } = statSync(path)
      const stamp = `${ino} ${size} ${mtimeMs} ${ctimeMs}`
      const known = this.#sources.get(source)
      if (known?.stamp === stamp) return known
      return { stamp, hash: createHash('sha256').update(readFileSync(path)).digest('hex') }
    } catch {
      return { stamp: '', hash: '' } // the build says why it cannot be read
    }
  }
}
