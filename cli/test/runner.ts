// Runs two programs as npm start does. SECOND has additional variables for the second one. CONTROL says where commands
// for them are accepted. Both are JSON.
import { join } from 'node:path'
import { supervise } from '../start/supervise.ts'

const main = join(import.meta.dirname, 'program.js')
const { SECOND = '{}', CONTROL = '' } = process.env
const member = (name: string, env: Record<string, string> = {}) => ({
  name,
  main,
  ports: {},
  env: { ...env, NAME: name },
})
const code = await supervise({
  members: [member('one'), member('second', JSON.parse(SECOND))],
  controls: [JSON.parse(CONTROL)],
  data: JSON.parse(CONTROL).dataFolder,
  host: '127.0.0.1',
  process,
})
process.exit(code)
