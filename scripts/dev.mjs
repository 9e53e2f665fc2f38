// npm run dev: `npm start`, with the same arguments, from a build that follows the sources.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { end, missingPackages } from '../cli/ready.mjs'
import '../cli/end-with-npm.mjs'

const obstacle = missingPackages()
if (obstacle !== null) end(obstacle)
const { buildFirst, folder, follow } = await import('./dev/watch.mjs')
console.error('Building …')
// Until the clusters run, nothing else handles these, and the build would stay behind.
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP']
const giveUp = (signal) => process.listenerCount(signal) === 1 && process.exit(1)
for (const signal of SIGNALS) process.on(signal, () => giveUp(signal))
await buildFirst().catch(({ message }) => end(message))
process.argv.splice(2, 0, 'start')
globalThis[Symbol.for('votelab.follow')] = follow // for cli/start/start.ts
await import(pathToFileURL(join(folder, 'cli/main.js')).href)
