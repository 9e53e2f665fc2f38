import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { eventually } from '../support/child.ts'
import { openLog } from '../support/evidence.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import { Compose, command, docker } from './engine.ts'

const PICTURES = ['http-node1', 'grpc-node1', 'grpc-node2', 'grpc-node3']
const MUSIC = [1, 2, 3, 4, 5].map((id) => `raft-node${id}`)
const ALL = [...PICTURES, ...MUSIC, 'nginx-grpc']
const folder = temporaryFolder('recovery-')
const [pictures, music] = [join(folder, 'pictures.tar.gz'), join(folder, 'music.gz')]

let compose: Compose

/** Runs a line of the documents, or one that `doctor` has printed. */
const shell = (line: string) => compose.shell(line)
const succeeds = (line: string) =>
  shell(line).then(
    () => true,
    () => false,
  )
const curl = "curl --noproxy '*' -fsS"

async function healthy(): Promise<void> {
  for (const node of ['http-node1', 'raft-node1']) {
    const doctor = `docker compose exec -T ${node} votelab doctor --verify`
    await eventually(`doctor in ${node} reports health`, () => succeeds(doctor), 120_000)
  }
}

/** Replaces the volumes of these nodes with empty ones, and starts the nodes. */
async function loseDisks(nodes: readonly string[]): Promise<void> {
  await docker('rm', '--force', ...nodes)
  await docker('volume', 'rm', ...nodes.map((name) => `${compose.project}_${name}`))
  await compose.run(['up', '-d', ...nodes])
}

const log = openLog('advice')

/** Pastes the first line that doctor prints, until the music is healthy. Every line must succeed. Returns their output. */
async function pasteAdvice(): Promise<string> {
  let shown = ''
  for (let round = 0; round < 20; round += 1) {
    const report = await shell('docker compose run --rm -T raft-node1 votelab doctor || true')
    log(`${report}\n`)
    if (/^music: healthy/m.test(report)) return shown
    const line = /^ {4}\$ (.+)$/m.exec(report)?.[1] ?? assert.fail(report)
    // This advice is only to wait, and doctor fails while there is a fault.
    if (/^[^&]* votelab doctor$/.test(line)) continue
    const output = await compose.paste(line)
    log(`${output}\n`)
    shown += `${report}\n${output}`
  }
  assert.fail(`the advice does not end:\n${shown}`)
}

before(async () => {
  compose = await Compose.prepare('', 'recovery-test', ALL)
  await compose.run(['build'])
  await compose.run(['up', '-d'])
  await healthy()
  await shell(`echo kept | ${curl} -F 'file=@-;filename=kept.txt' localhost:5001/upload`)
  await shell(
    'docker compose exec -T raft-node1 music-queue add --id kept --title T --artist A --duration 9',
  )
})

after(() => compose?.down())

test('a backup can be restored with Docker alone, and both clusters then start normally', async () => {
  await shell(`docker compose exec -T http-node1 votelab backup > ${pictures}`)
  await shell(`docker compose exec -T raft-node1 votelab backup > ${music}`)
  assert.match(await command('tar', 'tf', pictures), /^kept\.txt$/m)
  await compose.down()
  const restore = (node: string, file: string) =>
    shell(`docker compose run --rm -T ${node} votelab restore < ${file}`)
  await assert.rejects(restore('raft-node1', pictures), /of the pictures, not of the music/)
  for (const node of PICTURES) await restore(node, pictures)
  for (const node of MUSIC) await restore(node, music)
  await compose.run(['up', '-d'])
  await healthy()
  assert.equal(await shell(`${curl} localhost:5001/download/kept.txt`), 'kept')
  assert.match(await shell('docker compose exec -T raft-node5 music-queue queue'), /kept/)
})

test('a participant whose Docker volume was wiped gets its pictures back by the steps that the doctor command prints', async () => {
  await shell('docker compose stop grpc-node2')
  await shell("docker compose run --rm -T grpc-node2 sh -c 'rm -r /data/*'")
  await compose.run(['up', '-d', 'grpc-node2'])
  let report = ''
  await eventually('doctor advises a repair', async (see) => {
    report = see(await shell('docker compose exec -T http-node1 votelab doctor || true'))
    return report.includes('votelab repair grpc-node2')
  })
  const block = /^ +\$ (.+)$/m.exec(report)?.[1] ?? assert.fail(report)
  await compose.paste(block)
  await healthy()
  assert.equal(await shell(`${curl} 'localhost:5001/download/kept.txt?node=grpc-node2'`), 'kept')
})

test('the line that doctor prints for a running music node without its files works when it is pasted', async () => {
  await shell("docker exec raft-node2 sh -c 'rm -r /data/*'")
  await eventually('doctor names raft-node2', async (see) =>
    see(await shell('docker exec raft-node1 votelab doctor || true')).includes('raft-node2'),
  )
  const shown = await pasteAdvice()
  assert.match(shown, /\$ docker compose stop raft-node2 && .* repair raft-node2 && .* up /)
  assert.doesNotMatch(shown, /do not stop/i)
})

test('stop, repair and up work in one line for a music node that ran a moment before', async () => {
  await shell("docker exec raft-node3 sh -c 'rm -r /data/*'")
  await compose.paste(
    'docker compose stop raft-node3 && docker compose run --rm raft-node3 votelab repair raft-node3 && docker compose up -d raft-node3',
  )
  await healthy()
})

test('after a lost majority, every line that doctor prints works when it is pasted', async () => {
  await loseDisks(MUSIC.slice(2))
  const shown = await pasteAdvice()
  assert.match(shown, /has lost its majority.*\n +\$ docker compose stop (\S+) && .* repair \1 && /)
  assert.match(shown, /Afterwards: a new cluster, entry/)
  assert.match(await shell('docker compose exec -T raft-node5 music-queue queue'), /kept/)
})

test('if all files of the running music nodes are deleted, doctor’s advice recovers the queue without loss', async () => {
  for (const node of MUSIC) await shell(`docker exec ${node} sh -c 'rm -r /data/*'`)
  const advised = async (line: string) => {
    const report = await shell(`${line} < /dev/null 2>&1 || true`)
    return /^ +\$ (.+)$/m.exec(report)?.[1] ?? assert.fail(report)
  }
  const repair = await advised('docker compose exec -T raft-node1 votelab doctor')
  await shell(await advised(`${repair} --yes`))
  await healthy()
  assert.match(await shell('docker compose exec -T raft-node5 music-queue queue'), /kept/)
})

test('after the loss of all music disks, the line for an empty queue works when it is pasted', async () => {
  const statuses = () => shell('docker exec raft-node1 music-queue status --json || true')
  // A leader that has not stepped down yet would send the music to an empty disk.
  await compose.run(['stop', ...MUSIC.slice(2)])
  await eventually('nodes 1 and 2 answer, and neither leads', async (see) => {
    const roles = see(await statuses()).match(/"role": ?"(follower|\w*candidate)"/gi)
    return roles?.length === 2
  })
  // The first three nodes learn the id of the cluster from the last two, and then pass it back to them.
  for (const lost of [MUSIC.slice(2), MUSIC.slice(0, 2)]) {
    await loseDisks(lost)
    await eventually('all nodes know the cluster', async (see) => {
      return see(await statuses()).match(/"clusterId": ?"[\da-f-]+"/g)?.length === MUSIC.length
    })
  }
  const report = await shell('docker compose run --rm -T raft-node1 votelab doctor || true')
  const line = /to begin an empty queue:\n.*\n.* deletes all data on .*\n +\$ (.+)/.exec(
    report,
  )?.[1]
  await compose.paste(line ?? assert.fail(report))
  await healthy()
})
