// A node for the tests of npm start. It prints one line in two parts and waits until it is told to stop. If EXIT_WITH
// is set, it ends by itself with this exit code, or by SIGKILL. SHOW names an environment variable that it prints. With FLOOD, it
// prints more than a terminal can buffer. With PORT, it listens there first.
import { createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { listen } from '../../common/process/listen-error.ts'

const { NAME = '', EXIT_WITH, SHOW, FLOOD, PORT } = process.env
if (PORT !== undefined) await listen(createServer(), '127.0.0.1', Number(PORT))
process.on('disconnect', () => {
  console.log(`${NAME} stops`)
  process.exit(0)
})
process.stdout.write(`${NAME} says `)
await sleep(50)
process.stdout.write('hello\n')
if (FLOOD !== undefined) {
  const lines = `${'x'.repeat(999)}\n`.repeat(2000)
  await new Promise((resolve) => process.stdout.write(lines, resolve))
}
process.send?.('serves', undefined, undefined, () => undefined)
if (SHOW !== undefined) console.log(`${SHOW} is ${process.env[SHOW]}`)
if (EXIT_WITH === 'SIGKILL') process.kill(process.pid, EXIT_WITH)
if (EXIT_WITH !== undefined) process.exit(Number(EXIT_WITH))
