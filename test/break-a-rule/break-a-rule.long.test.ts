import { spawnSync } from 'node:child_process'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { writeFreePortMap } from '../support/port-map.ts'
import { followPage } from './page.ts'

const skip =
  (process.platform === 'win32' || spawnSync('curl', ['--version']).status !== 0) &&
  'it needs a POSIX shell and curl'

test(
  "each broken rule shows its violation under npm start, and the reader's own data stay",
  { skip },
  (context) =>
    followPage(context, 'without Docker', async (folder) => {
      await mkdir(join(folder, 'data'))
      await writeFreePortMap(join(folder, 'data'))
    }),
)
