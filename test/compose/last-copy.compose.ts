// Five disks are lost, and node 6 has the last copy of the music.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { eventually } from '../support/child.ts'
import { openLog } from '../support/evidence.ts'
import { Compose, docker } from './engine.ts'

const FIVE = [1, 2, 3, 4, 5].map((id) => `raft-node${id}`)
const SIXTH = ['raft-node6', 'raft-node6-joins']
const log = openLog('advice')

let compose: Compose

const client = (words: string, node = 'raft-node1') =>
  compose.shell(`docker exec ${node} music-queue ${words}`)
const queueOfSixth = () => client('--timeout 60 --endpoints raft-node6:50051 queue', 'raft-node6')
const lineIn = (text: string, pattern: RegExp) => pattern.exec(text)?.[1] ?? assert.fail(text)

async function doctor(): Promise<string> {
  const report = await compose.shell('docker compose run --rm -T raft-node1 votelab doctor || true')
  log(`${report}\n\n`)
  return report
}

/** Begins a cluster of six nodes with one song. Afterwards, five nodes with empty disks wait for that cluster. */
async function loseFiveDisks(): Promise<void> {
  await compose.down()
  await compose.run(['up', '-d', ...FIVE, 'raft-node6'])
  await client('--timeout 60 member add 6 raft-node6:50050 --voter')
  await client('add --id last-copy')
  await eventually('node 6 has the song', async (see) =>
    see(await client('--endpoints raft-node6:50051 --stale queue')).includes('last-copy'),
  )
  // A leader would send the music to an empty disk. After a restart, no node leads.
  await docker('kill', ...FIVE, 'raft-node6')
  await docker('start', ...FIVE.slice(0, 2))
  // The last three nodes learn the id of the cluster from the first two, and then pass it back to them.
  for (const lost of [FIVE.slice(2), FIVE.slice(0, 2)]) {
    await docker('rm', '--force', ...lost)
    await docker('volume', 'rm', ...lost.map((name) => `${compose.project}_${name}`))
    await compose.run(['up', '-d', ...lost])
    await eventually('five nodes know the cluster', async (see) => {
      const statuses = see(await client('status --json || true'))
      return statuses.match(/"clusterId": ?"[\da-f-]+"/g)?.length === FIVE.length
    })
  }
  await docker('start', 'raft-node6')
}

async function printedRepair(): Promise<string> {
  let report = ''
  await eventually('doctor advises the repair of node 6', async (see) => {
    report = see(await doctor())
    return report.includes('votelab repair raft-node6')
  })
  return lineIn(report, /^ {4}\$ (docker compose stop raft-node6 .+)$/m)
}

async function declineRepair(): Promise<string> {
  const line = await printedRepair()
  const shown = await compose.paste(line, { declines: true }).then(assert.fail, String)
  log(`${shown}\n`)
  return shown
}

before(async () => {
  compose = await Compose.prepare('', 'last-copy-test', [...FIVE, ...SIXTH, 'nginx-grpc'])
  await compose.run(['build', ...FIVE, ...SIXTH, 'nginx-grpc'])
})

after(() => compose?.down())

for (const container of ['stopped', 'removed']) {
  test(`the line for an empty queue keeps the disk of node 6, whose container is ${container}`, async () => {
    await loseFiveDisks()
    await declineRepair()
    if (container === 'removed') await docker('rm', 'raft-node6')
    const report = await doctor()
    log(await compose.paste(lineIn(report, /to begin an empty queue:\n[^$]*\$ (.+)/)))
    assert.doesNotMatch(await client('--timeout 60 queue'), /last-copy/)
    await compose.paste(
      'docker compose run --rm raft-node6 votelab repair raft-node6 --from raft-node6 && docker compose up -d raft-node6',
    )
    assert.match(await queueOfSixth(), /last-copy/)
    assert.match(
      report,
      /FAULT No music .* raft-node4 and raft-node5\.\n[^$]*Start raft-node6 first/,
    )
    assert.match(report, /to begin an empty queue:\n.*Start raft-node6 first/)
  })
}

test('a declined repair says how to start node 6 again, and the repair then brings the song back', async () => {
  await loseFiveDisks()
  const shown = await declineRepair()
  assert.match(shown, /raft-node6 is stopped/)
  await compose.paste(lineIn(shown, /as it is.*\r?\n +\$ ([^\r\n]+)/))
  await compose.paste(await printedRepair())
  assert.match(await queueOfSixth(), /last-copy/)
})
