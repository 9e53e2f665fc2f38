// What people and their tools do to the data directory of a running node.
import assert from 'node:assert/strict'
import { copyFileSync, cpSync, readdirSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'

/** A running node may add or remove a file after `act` has listed its directory. Then `act` begins again. */
function besideNode(act: () => void): void {
  for (let attempt = 1; ; attempt += 1) {
    try {
      act()
      return
    } catch (error) {
      if (attempt === 10 || !/ENOTEMPTY|ENOENT/.test(String(error))) throw error
    }
  }
}

const remove = (path: string): void =>
  besideNode(() => rmSync(path, { recursive: true, force: true }))

/** As a tool that syncs folders does. */
export function replaceByCopy(file: string): void {
  copyFileSync(file, `${file}.copy`)
  renameSync(`${file}.copy`, file)
}

export const ACCIDENTS = {
  'copied, deleted and linked': (path: string) => {
    besideNode(() => {
      remove(`${path}-copy`)
      cpSync(path, `${path}-copy`, { recursive: true, filter: (it) => !it.endsWith('.tmp') })
    })
    remove(path)
    symlinkSync(`${path}-copy`, path)
  },
  renamed: (path: string) => renameSync(path, `${path}-away`),
  deleted: remove,
  'log replaced by its copy': (path: string) => {
    const logs = readdirSync(path, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.log'),
    )
    assert(logs.length > 0)
    for (const name of logs) replaceByCopy(join(path, name))
  },
  emptied: (path: string) => {
    for (const name of readdirSync(path)) remove(join(path, name))
  },
}
