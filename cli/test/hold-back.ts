// For `--import`. The participant HELD_NODE does not start until the file HELD_UNTIL exists.
import { existsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'

const { NODE_NAME, HELD_NODE = '', HELD_UNTIL = '' } = process.env
if (NODE_NAME === HELD_NODE) {
  console.log('is held back')
  while (!existsSync(HELD_UNTIL)) {
    if (!process.connected) process.exit(0)
    await sleep(20)
  }
}
