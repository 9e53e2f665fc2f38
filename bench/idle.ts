import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { Compose } from '../test/compose/engine.ts'
import { progress } from './compare.ts'

/** After a start, the nodes elect a leader, and V8 gives memory back. */
const SETTLE_MS = 60_000
const CONTAINERS = [
  'http-node1',
  ...[1, 2, 3].map((number) => `grpc-node${number}`),
  ...[1, 2, 3, 4, 5].map((number) => `raft-node${number}`),
  'nginx-grpc',
]

interface Need {
  readonly name: string
  readonly percent: number
  readonly mebibytes: number
}

/** Prints what the containers of `docker compose up` need while nobody uses them, with their health checks. */
export async function benchIdle(seconds: number): Promise<void> {
  progress('building and starting the containers')
  const compose = await Compose.prepare('', 'bench-idle', CONTAINERS)
  try {
    await compose.run(['up', '--build', '--detach'])
    await sleep(SETTLE_MS)
    progress(`measuring for ${seconds} seconds`)
    const samples = await watch(seconds)
    progress('')
    const means = CONTAINERS.map((name) => {
      const own = samples.filter((sample) => sample.name === name)
      if (own.length === 0) throw new Error(`docker stats has printed no figures for ${name}`)
      return sum(name, own, 1 / own.length)
    })
    for (const { name, percent, mebibytes } of [...means, sum('all', means, 1)]) {
      const cpu = `${percent.toFixed(2)} % of a core`
      console.log(`${name.padEnd(11)} ${cpu.padStart(16)} ${mebibytes.toFixed(0).padStart(5)} MiB`)
    }
  } finally {
    await compose.down()
  }
}

/** Every line that `docker stats` prints in this time. */
async function watch(seconds: number): Promise<readonly Need[]> {
  // Docker puts codes for the terminal before some lines, so the name needs a mark.
  const words = ['stats', '--format', '<{{.Name}}> {{.CPUPerc}} {{.MemUsage}}', ...CONTAINERS]
  const stats = spawn('docker', words, { timeout: seconds * 1000, killSignal: 'SIGKILL' })
  const samples: Need[] = []
  for await (const line of createInterface({ input: stats.stdout })) {
    const [, name, percent, mebibytes] = /<(\S+)> ([\d.]+)% ([\d.]+)MiB/.exec(line) ?? []
    if (name === undefined) continue
    samples.push({ name, percent: Number(percent), mebibytes: Number(mebibytes) })
  }
  return samples
}

function sum(name: string, needs: readonly Need[], weight: number): Need {
  const of = (figure: 'percent' | 'mebibytes'): number =>
    needs.reduce((total, need) => total + need[figure] * weight, 0)
  return { name, percent: of('percent'), mebibytes: of('mebibytes') }
}
