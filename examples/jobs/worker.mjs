// Three workers that share a queue of jobs. Start each worker in a terminal of its own: node worker.mjs 1 (and 2, and 3).
// Each line that you type is a job. Further arguments set the ports: node worker.mjs ID PORT_OF_1 PORT_OF_2 …
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { openRaft } from 'votelab/raft'
import { machine } from './machine.mjs'

const leaseMs = 5000
const [id, ...given] = process.argv.slice(2).map(Number)
const ports = given.length > 0 ? given : [7001, 7002, 7003]
const peers = Object.fromEntries(ports.map((port, at) => [at + 1, `127.0.0.1:${port}`]))
const node = await openRaft({ id, peers, dataDir: `data/${id}`, machine })
const add = async (task) => console.log('added', await node.write('add', task))
createInterface(process.stdin).on('line', (task) => add(task).catch(console.error))
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => node.close())
node.stopped.then(() => process.exit()) // if the node fails, this ends the process with the error

let wake = () => undefined
node.onChange(() => wake())
const firstFree = ({ jobs }) =>
  [...jobs.values()].reduce((at, job) => Math.min(at, job.until), Infinity)

async function work() {
  // Listen before the read, so that no change is missed.
  const changed = new Promise((resolve) => {
    wake = resolve
  })
  const waitMs = (await node.read(firstFree, { stale: true })) - Date.now()
  const job = waitMs <= 0 && (await node.write('claim', { now: Date.now(), leaseMs }))
  if (!job)
    return waitMs > 0 && waitMs < Infinity ? Promise.race([changed, sleep(waitMs)]) : changed
  console.log('claimed', job.id, job.fence, job.task)
  // This sleep stands for the work. Real work sends job.fence with each write to a store.
  // The store refuses a write if it has already seen a higher fencing number.
  await sleep(1000)
  const isDone = await node.write('finish', { id: job.id, fence: job.fence })
  console.log(isDone ? 'finished' : 'too late', job.id, job.fence)
}

for (let isOpen = true; isOpen; ) {
  await work().catch((error) => {
    console.error(error.message)
    isOpen = !error.final
  })
}
