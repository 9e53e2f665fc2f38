import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { eventually } from '../support/child.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import { Compose, command } from './engine.ts'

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
  await shell(block.replace('votelab repair grpc-node2', '$& --yes < /dev/null'))
  await healthy()
  assert.equal(await shell(`${curl} 'localhost:5001/download/kept.txt?node=grpc-node2'`), 'kept')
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
