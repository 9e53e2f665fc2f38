// Runs the pictures cluster as `npm start -- 2pc` does, with its data in the folder DATA. PORTS is JSON that gives the
// new port for each usual one.
import { join } from 'node:path'
import { byNpm, withData } from '../../cli/command-formatter.ts'
import { supervise } from '../../cli/start/supervise.ts'
import { picturesOn } from './own-ports.ts'

const BUILD = join(import.meta.dirname, '../..')
const { DATA = '', PORTS = '{}' } = process.env
const { members, control } = picturesOn(DATA, JSON.parse(PORTS))
const code = await supervise({
  members: members.map((member) => ({
    ...member,
    main: join(BUILD, member.main),
    env: { ...process.env, ...member.env, HOST: '127.0.0.1' },
  })),
  controls: [control],
  data: DATA,
  host: '127.0.0.1',
  process,
  called: withData(byNpm, DATA),
})
process.exit(code)
