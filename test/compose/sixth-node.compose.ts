import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { MAIN } from '../drill/installation.ts'
import { eventually } from '../support/child.ts'
import { openLog } from '../support/evidence.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import { Compose, docker } from './engine.ts'

const nodes = (...ids: number[]) => ids.map((id) => `raft-node${id}`)
const FIVE = nodes(1, 2, 3, 4, 5)
const SIXTH = ['raft-node6', 'raft-node6-joins']
const DOCTOR = 'docker compose run --rm raft-node1 votelab doctor --verify'
const folder = temporaryFolder('sixth-node-')
const log = openLog('advice')

let compose: Compose

const client = (words: string, at = 1) =>
  compose.shell(`docker exec raft-node${at} music-queue ${words}`)
const onHost = (command: string, words: string) =>
  compose.shell(`'${process.execPath}' '${MAIN}' ${command} --data '${folder}' ${words}`)
/** All that a line prints, whether it fails or not. */
const printed = (line: string) => compose.shell(`(${line}) < /dev/null 2>&1 || true`)
const adviceIn = (report: string) => /^ {4}\$ (.+)$/m.exec(report)?.[1]
const firstChoiceIn = (report: string) =>
  /Decide which of the clusters.*\n.*\n +\$ (.+)/.exec(report)?.[1]

/**
 * Runs the first command that doctor prints, and those that it leads to, until there is no fault. Returns them.
 * With `decides`, it takes the first choice when doctor asks which cluster is the right one.
 */
async function followDoctor({ decides = false } = {}): Promise<string> {
  const followed: string[] = []
  // Five lost disks take eleven repairs, of about four commands each.
  for (let line = DOCTOR; followed.length < 70; ) {
    const report = await printed(line)
    log(`$ ${line}\n${report}\n`)
    // Without a terminal, a repair refuses for lack of an answer. No line may lack its stop, or come too early.
    assert.doesNotMatch(report, /must not run|takes part in its cluster/)
    if (/^music: healthy/m.test(report)) return followed.join('\n')
    line = adviceIn(report) ?? (decides ? firstChoiceIn(report) : undefined) ?? DOCTOR
    followed.push(line)
  }
  assert.fail(`the advice does not end:\n${followed.join('\n')}`)
}

async function joinSixth(): Promise<void> {
  await compose.run(['up', '-d', ...SIXTH])
  await eventually('raft-node6-joins has succeeded', async (see) => {
    const format = '{{.State.Status}} {{.State.ExitCode}}'
    return see(await docker('inspect', '--format', format, 'raft-node6-joins')) === 'exited 0'
  })
}

async function loseDisks(...ids: number[]): Promise<void> {
  await docker('rm', '--force', ...nodes(...ids))
  await docker('volume', 'rm', ...nodes(...ids).map((name) => `${compose.project}_${name}`))
}

/** Starts all six nodes, 3 to 5 with empty disks. Those come last, because alone they would begin a cluster. */
async function loseMajority(): Promise<void> {
  await loseDisks(3, 4, 5)
  for (const id of [1, 2, 6, 3, 4, 5]) {
    await compose.run(['up', '-d', ...nodes(id)])
    await eventually(`node ${id} answers`, () =>
      client(`--endpoints raft-node${id}:50051 status`).then(Boolean, () => false),
    )
  }
}

/** The habitual `down --volumes` and `up`, with a restore of this backup between them. */
async function replaceFive(backup?: string): Promise<void> {
  // Otherwise the new nodes may elect node 6 as their first leader.
  await docker('pause', 'raft-node6')
  // A leader that is stopped could send it TimeoutNow, which it would obey after the pause.
  await docker('kill', ...FIVE)
  // With a project name and no file, Compose ignores the profiles and takes node 6 down too.
  await compose.run(['-f', 'docker-compose.raft.yml', 'down', '--volumes'])
  for (const node of backup === undefined ? [] : FIVE)
    await compose.shell(`docker compose run --rm -T ${node} votelab restore < '${backup}'`)
  await compose.run(['up', '-d', ...FIVE])
  for (const node of FIVE) await client(`--timeout 60 --endpoints ${node}:50051 queue`)
  await docker('unpause', 'raft-node6')
}

/** Takes the alternative of doctor’s note, and then the commands of the section that it names. */
async function followNote(): Promise<void> {
  const report = await printed(DOCTOR)
  log(report)
  const [, stop = '', title = ''] =
    /faults?\n {2}note: .*\n.*\n.*on purpose.*\n +\$ (.+)\n.*"(.+)" in docs\/DISKS.md/.exec(
      report,
    ) ?? assert.fail(report)
  await compose.shell(stop)
  assert.match(await printed(DOCTOR), /^music: healthy/m)
  const manual = readFileSync(join(import.meta.dirname, '../../../docs/DISKS.md'), 'utf8')
  const section = manual.split(`### ${title}\n`)[1] ?? assert.fail(title)
  await compose.shell(section.split('```')[1] ?? assert.fail(section))
  await joinSixth()
  const last = await printed(DOCTOR)
  assert.match(last, /^music: healthy/m)
  assert.doesNotMatch(last, /note:/)
}

async function assertAllSixHave(song: RegExp): Promise<void> {
  assert.equal((await client('members')).match(/ yes /g)?.length, 6)
  for (const id of [1, 2, 3, 4, 5, 6])
    assert.match(await client(`--endpoints raft-node${id}:50051 queue`), song)
}

before(async () => {
  compose = await Compose.prepare('', 'sixth-node-test', [...FIVE, ...SIXTH, 'nginx-grpc'])
  await compose.run(['build', ...FIVE, ...SIXTH])
  await compose.run(['up', '-d', ...FIVE])
  await client('--timeout 60 add --id first-song')
})

after(() => compose?.down())

test('doctor and repair do not mention a node 6 that was never started', async () => {
  assert.doesNotMatch(await printed(DOCTOR), /node6/)
  assert.match(await printed('docker exec raft-node1 votelab repair 6'), /there is no node 6 here/)
})

test('if only nodes 3 to 6 have a song and the disks of 3 to 5 are lost, doctor’s advice keeps the song', async () => {
  await docker('stop', ...nodes(1, 2))
  await joinSixth()
  await client('add --id rare-song', 3)
  // Node 6 must no longer lead when nodes 1 and 2 return, or it would send them the song.
  await docker('kill', 'raft-node6')
  await loseMajority()
  assert.doesNotMatch(await client('--endpoints raft-node1:50051 members'), /node6/)
  assert.equal(/repair (\S+)/.exec(await followDoctor())?.[1], 'raft-node6')
  await assertAllSixHave(/rare-song/)
})

test('while node 6 leads, transfer, member and backup work in a container and on the host', async () => {
  // An empty folder does not stand for the containers. A folder with only their ports does.
  await assert.rejects(onHost('client', 'remove --id rare-song'), /nothing was sent/)
  await assert.rejects(onHost('backup', `'${join(folder, 'wrong.gz')}'`), /No backup was made/)
  writeFileSync(join(folder, 'ports.json'), '{}')
  for (const run of [client, (words: string) => onHost('client', words)]) {
    assert.equal(await run('transfer --to 6'), 'Leader: 6')
    assert.match(await run('member add 7 raft-node7:50050'), /raft-node7/)
    await assert.rejects(run('member promote 7'), /MEMBERSHIP_REFUSED/)
    assert.doesNotMatch(await run('member remove 7'), /raft-node7/)
    assert.equal(await run('transfer --to 2'), 'Leader: 2')
  }
  await client('transfer --to 6')
  await client('add --id last-song')
  assert.match(await compose.shell('docker exec raft-node1 votelab backup | gunzip'), /last-song/)
  const file = join(folder, 'music.gz')
  assert.match(await onHost('backup', `--cluster raft '${file}' 2>&1`), /3 queued tracks/)
  assert.match(await client('status'), /raft-node6:50051 +leader/)
})

test('while node 6 leads, a second raft-node6-joins ends, and so a removal lasts', async () => {
  await client('transfer --to 6')
  await joinSixth()
  assert.doesNotMatch(await client('member remove 6'), /raft-node6/)
  await eventually('doctor reports the removed node', async (see) =>
    see(await printed(DOCTOR)).includes('raft-node6 runs but is no member'),
  )
  assert.doesNotMatch(await printed(DOCTOR), /may hold songs/)
  await joinSixth()
})

test('a node 6 that was removed while it was down is not taken for a leftover', async () => {
  await client('transfer --to 1')
  await docker('stop', 'raft-node6')
  await client('member remove 6')
  await docker('start', 'raft-node6')
  await eventually('node 6 has learned of its removal', async (see) =>
    see(
      await printed('docker exec raft-node6 music-queue --endpoints raft-node6:50051 status'),
    ).includes('no member'),
  )
  assert.match(
    await printed(DOCTOR),
    /^music: 1 fault\n {2}FAULT raft-node6 runs but is no member/m,
  )
  await joinSixth()
})

test('doctor --verify finds damage in the log of node 6, and its advice repairs it', async () => {
  const damage = 'log=$(ls /data/data-*/*.log | tail -1) && printf DAMAGE | dd of=$log conv=notrunc'
  await docker('exec', 'raft-node6', 'sh', '-c', damage)
  assert.match(await printed(DOCTOR), /The disk of raft-node6 is damaged/)
  assert.equal(
    adviceIn(await printed('docker exec raft-node1 votelab repair 6')),
    'docker compose stop raft-node6 && docker compose run --rm raft-node6 votelab repair raft-node6 && docker compose up -d raft-node6',
  )
  await followDoctor()
  await assertAllSixHave(/last-song/)
})

test('after a recovery from another node, doctor’s advice repairs node 6 and adds it again', async () => {
  await docker('stop', 'raft-node6')
  await client('add --id missed-song')
  await docker('kill', ...FIVE)
  await loseMajority()
  assert.match(await followDoctor(), /repair raft-node[12].*repair raft-node6.*member add 6/s)
  await assertAllSixHave(/rare-song/)
})

test('if the disks of all five other nodes are lost, doctor’s first commands keep the song', async () => {
  await replaceFive()
  await client('transfer --to 5')
  assert.match(await printed(DOCTOR), /note: .*may hold songs/)
  await followDoctor()
  await assertAllSixHave(/rare-song/)
})

test('if doctor can no longer see that the new cluster is empty, its first choice keeps the song', async () => {
  await replaceFive()
  // Node 3 is the last of a majority. When it stops, its successor appends an entry that nobody can commit.
  await client('transfer --to 3')
  await followDoctor({ decides: true })
  await assertAllSixHave(/rare-song/)
})

test('after down --volumes has spared node 6, doctor’s note leads to an empty queue on six nodes', async () => {
  await replaceFive()
  await followNote()
  await client('add --id new-song')
  await assertAllSixHave(/new-song/)
  assert.doesNotMatch(await client('--endpoints raft-node6:50051 --stale queue'), /rare-song/)
})

test('after a second restore of one backup, doctor’s note leads to its songs on six nodes', async () => {
  const backup = join(folder, 'twice.gz')
  await compose.shell(`docker exec raft-node1 votelab backup > '${backup}'`)
  await docker('stop', ...FIVE)
  const refused = await printed(
    `docker compose run --rm -T raft-node1 votelab restore < '${backup}'`,
  )
  assert.match(refused, /Nothing was restored\. raft-node6 still runs.*A leftover node 6/s)
  await compose.run(['up', '-d', ...FIVE])
  for (const song of ['later-song', 'latest-song']) {
    await client(`--timeout 60 add --id ${song}`)
    await replaceFive(backup)
    await followNote()
    await assertAllSixHave(/new-song/)
    assert(!(await client('--endpoints raft-node6:50051 --stale queue')).includes(song))
  }
})

test('if node 6 is deleted while it is a member, doctor offers its removal', async () => {
  await client('transfer --to 1')
  await loseDisks(6)
  const report = await printed(DOCTOR)
  await compose.shell(
    `${/\$ (.* member remove 6)$/m.exec(report)?.[1] ?? assert.fail(report)} < /dev/null`,
  )
  const last = await printed(DOCTOR)
  assert.match(last, /^music: healthy/m)
  assert.doesNotMatch(last, /node6/)
})
