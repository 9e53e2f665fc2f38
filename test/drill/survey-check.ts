import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { byNpm } from '../../cli/command-formatter.ts'
import { processDeployment } from '../../cli/operator/processes.ts'
import type { Inventory } from '../../common/operator/maintenance.ts'
import * as music from '../../music-raft/operator/survey.ts'
import * as musicModel from '../../music-raft/operator/test/expected.ts'
import * as pictures from '../../picture-2pc/operator/survey.ts'
import * as pictureModel from '../../picture-2pc/operator/test/expected.ts'
import { freePort } from '../support/ports.ts'
import { MUSIC_NODES, PICTURE_NODES, type Situation } from '../support/situations.ts'
import type { Installation } from './installation.ts'

/** An election or a handshake may still be under way. */
const SETTLE_MS = 45_000
/** Longer than the coordinator waits for a vote, and shorter than a survey waits for an answer. */
const LATE_MS = 3000

/** Asserts that the real surveys describe this situation as the models of both halves expect. */
export async function checkSurveys(at: Installation, situation: Situation): Promise<void> {
  const of = (nodes: readonly string[]) =>
    Object.fromEntries(Object.entries(situation).filter(([node]) => nodes.includes(node)))
  await Promise.all([
    untilSettled(() => checkPictures(at, of(PICTURE_NODES))),
    untilSettled(() => checkMusic(at, of(MUSIC_NODES))),
  ])
}

async function checkPictures(at: Installation, situation: Situation): Promise<void> {
  const inventory = await inventoryOf(at, '2pc')
  const late = await Promise.all(lateIn(situation).map((node) => at.processOf(node)))
  const signal = (name: NodeJS.Signals) => {
    for (const pid of late) if (pid !== null) process.kill(pid, name)
  }
  signal('SIGSTOP')
  const [description] = await Promise.all([
    pictures.survey(inventory, { verify: true }),
    sleep(LATE_MS).then(() => signal('SIGCONT')),
  ])
  pictureModel.assertSurveyMatches(situation, description)
}

/** A late music node works in its cluster, so only the survey gets an address at which nobody answers. */
async function checkMusic(at: Installation, situation: Situation): Promise<void> {
  const sockets: Socket[] = []
  const port = await freePort()
  const silent = createServer((socket) => sockets.push(socket.on('error', () => undefined)))
  await once(silent.listen(port, '127.0.0.1'), 'listening')
  try {
    const real = await inventoryOf(at, 'raft')
    const nodes = real.nodes.map((node) =>
      lateIn(situation).includes(node.name) ? { ...node, grpc: `127.0.0.1:${port}` } : node,
    )
    const inventory = { ...real, nodes }
    const description = await music.verified(inventory, await music.survey(inventory))
    musicModel.assertSurveyMatches(situation, description)
  } finally {
    for (const socket of sockets) socket.destroy()
    silent.close()
  }
}

function lateIn(situation: Situation): readonly string[] {
  return Object.keys(situation).filter((node) => situation[node]?.process === 'late')
}

export async function inventoryOf(
  { data, folder }: Installation,
  cluster: string,
): Promise<Inventory> {
  const directories = { data, certificates: join(data, 'certificates') }
  const context = { directories, called: byNpm, environment: {}, cwd: folder, process }
  const [found] = (await processDeployment(context, { cluster })).clusters
  return { nodes: (await found?.nodes()) ?? [], progress: () => undefined }
}

async function untilSettled(check: () => Promise<void>): Promise<void> {
  const until = performance.now() + SETTLE_MS
  for (;;) {
    try {
      return await check()
    } catch (error) {
      if (performance.now() > until) throw error
      await sleep(1000)
    }
  }
}
