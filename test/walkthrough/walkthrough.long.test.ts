import { execFile, spawnSync } from 'node:child_process'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { readPortMap } from '../../cli/clusters/port-map.ts'
import { logsIn } from '../../cli/start/log-files.ts'
import { NO_ELECTIONS } from '../../music-raft/test/cluster.ts'
import { Installation, MAIN } from '../drill/installation.ts'
import { followPage, ROOT } from './page.ts'

const skip =
  (process.platform === 'win32' || spawnSync('curl', ['--version']).status !== 0) &&
  'it needs a POSIX shell and curl'

/** `npm run [--silent] SCRIPT -- WORDS` calls the program of the test build, with the data folder of the test. */
const NPM = `npm() {
  shift; [ "$1" != --silent ] || shift
  script=$1; shift 2
  "$NODE" "$MAIN" "$script" --data "$DATA" "$@"
}`

test('the commands of the walkthrough give its log lines under npm start', {
  skip,
}, async (context) => {
  await using at = await Installation.create()
  // The page names the leaders, so only its own steps may cause elections. The test with Docker runs alone, with the defaults.
  Object.assign(at.settings, NO_ELECTIONS, { ELECTION_TIMEOUT_MAX_MS: '6000', LOG_LEVEL: 'info' })
  await at.start()
  const portFor = readPortMap(at.data)
  const env = { PATH: process.env['PATH'], NODE: process.execPath, MAIN, DATA: at.data }
  await followPage(context, {
    way: '# without Docker',
    isReady: async () => (await at.doctor()).healthy,
    run: async (commands) => {
      const moved = commands
        .replaceAll(' data/', ' "$DATA"/')
        .replace(/(?<=localhost:)\d+/g, (port) => `${portFor(Number(port))}`)
      const { stdout } = await promisify(execFile)('sh', ['-ec', `${NPM}\n${moved}`], {
        cwd: ROOT,
        env,
        timeout: 90_000,
      })
      return stdout
    },
    logs: async () => {
      const logs = new Map<string, readonly string[]>()
      for (const name of await readdir(logsIn(at.data))) {
        const text = await readFile(join(logsIn(at.data), name), 'utf8')
        logs.set(name, text.split('\n').slice(0, -1))
      }
      return logs
    },
  })
})
