// Node.js loads this before a command (`--import`). It kills the process just before one of its changes of a folder.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'

let left = Number(process.env['KILL_AT_STEP'])

function count<Owner extends object>(owner: Owner, names: readonly (keyof Owner)[]): void {
  for (const name of names) {
    const real = owner[name] as (...given: unknown[]) => unknown
    const counted = (...given: unknown[]) => {
      // Many calls only make sure that a folder is there, or that a file is not.
      const isThere = fs.existsSync(String(given[0]))
      if (isThere !== (name === 'mkdir')) left -= 1
      if (left === 0) process.kill(process.pid, 'SIGKILL')
      return real(...given)
    }
    Object.assign(owner, { [name]: counted })
  }
}

count(fs.promises, ['mkdir', 'link', 'rename', 'rm', 'rmdir', 'unlink'])
count(fs, ['rmSync'])
syncBuiltinESMExports()
