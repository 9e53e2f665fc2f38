// The backups and restores of DISKS.md, and the lock-out of CERTIFICATES.md, pasted into a copy of the project whose .env turns on TLS.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { makeCertificates } from '../../cli/tls/certificate-authority.ts'
import { eventually } from '../support/child.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import { Compose, command, docker } from './engine.ts'

const ROOT = join(import.meta.dirname, '../../..')
const manual = readFileSync(join(ROOT, 'docs/DISKS.md'), 'utf8')
const [, section = ''] = manual.split('### Under Compose\n')
const [savePictures = '', saveMusic = '', restorePictures = '', restoreMusic = ''] = section
  .split('```')
  .filter((_, at) => at % 2 === 1)
const [, lockOut = ''] =
  /## Lock everybody out\n.*?```(.*?)```/s.exec(
    readFileSync(join(ROOT, 'docs/CERTIFICATES.md'), 'utf8'),
  ) ?? []

const folder = temporaryFolder('recipes-')
const curl = `. ./certificates/token.env && curl --noproxy '*' -fsS --cacert certificates/ca.pem -u :$API_TOKEN`
const client = 'docker compose exec -T raft-node1 music-queue'
const HALVES = {
  pictures: {
    containers: ['http-node1', 'grpc-node1', 'grpc-node2', 'grpc-node3'],
    save: savePictures,
    restore: restorePictures,
    write: (name: string) =>
      `${curl} -F 'file=@README.md;filename=${name}' https://localhost:5001/upload`,
    list: `${curl} https://localhost:5001/list`,
    recording: 'https://localhost:5001/recording',
  },
  music: {
    containers: [1, 2, 3, 4, 5].map((id) => `raft-node${id}`).concat('nginx-grpc'),
    save: saveMusic,
    restore: restoreMusic,
    write: (name: string) => `${client} add --id ${name} --title T --artist A --duration 9`,
    list: `${client} queue`,
    recording: 'https://localhost:18081/recording',
  },
}
type Kind = keyof typeof HALVES
const KINDS = ['pictures', 'music'] as const
const otherThan = (kind: Kind): Kind => (kind === 'music' ? 'pictures' : 'music')
const SHELLS = ['sh', 'bash', 'zsh'].filter((name) => spawnSync(name, ['-c', ':']).status === 0)

let compose: Compose
let pastes = 0
const backups = { pictures: '', music: '' }

/** Runs lines in the copy, each time in the next shell. */
function paste(lines: string, shell = SHELLS[pastes++ % SHELLS.length]): Promise<string> {
  writeFileSync(join(folder, 'lines'), compose.own(lines))
  return compose.shell(`cd '${folder}' && ${shell} ./lines < /dev/null`)
}

const run = (line: string) => paste(line, 'sh')
const restore = (kind: Kind, file: string, shell?: string) =>
  paste(HALVES[kind].restore.replace(/(?<=file=)\S+/, file), shell)
const savedOf = (kind: Kind) => readdirSync(folder).filter((name) => name.startsWith(`${kind}-2`))
/** A container that was restarted or made again has another start. */
const startsOf = (kind: Kind) =>
  docker('inspect', '--format', '{{.State.StartedAt}}', ...HALVES[kind].containers)

async function healthy(kind: Kind): Promise<void> {
  const doctor = `docker compose exec -T ${HALVES[kind].containers[0]} votelab doctor || true`
  await eventually(
    `doctor finds the ${kind} healthy`,
    async (see) => /: healthy/.test(see(await run(doctor))),
    120_000,
  )
}

before(async () => {
  const files = await command('git', 'ls-files', '--cached', '--others', '--exclude-standard')
  for (const file of files.split('\n')) cpSync(join(ROOT, file), join(folder, file))
  await makeCertificates(join(folder, 'certificates'), [])
  const settings = readFileSync(join(folder, '.env'), 'utf8')
  const withTls = settings.replace(/^COMPOSE_FILE=.*/m, '$&:docker-compose.tls.yml')
  writeFileSync(join(folder, '.env'), `${withTls}RECORD=lecture\n`)
  const all = KINDS.flatMap((kind) => HALVES[kind].containers)
  compose = await Compose.prepare('', 'recipes-test', all, folder)
  await compose.run(['build'])
})

after(() => compose?.down())

test('each backup line works while only its cluster runs, and a later backup replaces no file', async () => {
  for (const kind of KINDS) {
    const { containers, save, write, recording } = HALVES[kind]
    await compose.run(['up', '-d', ...containers])
    await healthy(kind)
    await run(write('saved'))
    await paste(save)
    backups[kind] = savedOf(kind)[0] ?? assert.fail()
    await run(`sleep 1 && ${write('later')}`)
    await paste(save)
    await run(`${curl} -o ${kind}.recording ${recording}`)
    await compose.run(['stop', ...containers])
    await assert.rejects(paste(save))
    assert.equal(savedOf(kind).length, 2)
  }
  await compose.run(['up', '-d'])
  for (const kind of KINDS) await healthy(kind)
})

for (const kind of KINDS) {
  test(`a backup of the ${kind} gets no name if its messages have gone into the file`, async () => {
    const saved = savedOf(kind)
    const mixed = HALVES[kind].save.replace(/backup > \S+/, '$& 2>&1')
    for (const shell of SHELLS) {
      await assert.rejects(paste(mixed, shell), /damaged or cut off|is no backup/)
      assert.match(
        readFileSync(join(folder, `new-${kind}.gz`), 'latin1'),
        /Now verify the saved file/,
      )
      assert.deepEqual(savedOf(kind), saved)
    }
  })

  test(`the restore of the ${kind} refuses a recording, the other backup, a cut file and no file, and the cluster serves on`, async () => {
    const bytes = readFileSync(join(folder, backups[kind]))
    writeFileSync(join(folder, 'cut.gz'), bytes.subarray(0, -10))
    const starts = await startsOf(kind)
    for (const [file, why] of [
      [`${kind}.recording`, /is no backup/],
      [backups[otherThan(kind)], new RegExp(`not of the ${kind}`)],
      ['cut.gz', /damaged or cut off/],
      ['missing.gz', /no such file/i],
    ] as const) {
      await assert.rejects(restore(kind, file), why)
      assert.equal(await startsOf(kind), starts)
      assert.match(await run(HALVES[kind].list), /later/)
    }
  })
}

for (const [kind, file, shell] of [
  ['pictures', 'its backup', 'sh'],
  ['music', 'its backup', SHELLS.at(-1)],
  ['pictures', 'monday.tar', 'bash'],
  ['music', 'monday.tar', 'sh'],
] as const) {
  test(`in ${shell}, the ${kind} cluster is restored from ${file}, with TLS, and the other cluster is left alone`, async () => {
    const other = otherThan(kind)
    await run(`cp ${backups.pictures} pictures.tar.gz && cp ${backups.music} music.gz &&
      tar -cf monday.tar pictures.tar.gz music.gz`)
    const unsaved = `unsaved-${randomUUID().slice(0, 8)}`
    for (const each of KINDS) await run(HALVES[each].write(unsaved))
    const starts = await startsOf(other)
    await restore(kind, file === 'its backup' ? backups[kind] : file, shell)
    await healthy(kind)
    const listed = await run(HALVES[kind].list)
    assert.match(listed, /\bsaved/)
    assert.doesNotMatch(listed, /later|unsaved/)
    const settings = await docker('inspect', '--format', '{{.Config}}', ...HALVES[kind].containers)
    for (const line of settings.split('\n')) assert.match(line, /TLS_CERT=|nginx\.tls\.conf/)
    assert.equal(await startsOf(other), starts)
    assert.match(await run(HALVES[other].list), new RegExp(unsaved))
  })
}

test('after the lock-out, the old token is refused and the new one works, also at the gateway and at node 6', async () => {
  const token = () => run('. ./certificates/token.env && echo $API_TOKEN')
  const sixth = 'docker compose up -d raft-node6 raft-node6-joins'
  async function assertStatus(password: string, status: string): Promise<void> {
    for (const port of [5001, 18080, 18081, 18082, 18083, 18084, 18085, 18086]) {
      const ask = `curl --noproxy '*' -s -m 10 -o /dev/null -w '%{http_code}' --cacert certificates/ca.pem -u :${password} https://localhost:${port}/about || true`
      await eventually(
        `port ${port} answers ${status}`,
        async (see) => see(await run(ask)) === status,
      )
    }
  }
  await run(`${sixth} && docker wait raft-node6-joins`)
  const old = await token()
  await assertStatus(old, '200')

  rmSync(join(folder, 'certificates'), { recursive: true })
  await makeCertificates(join(folder, 'certificates'), [])
  await paste(lockOut)
  await paste(`${lockOut.trim()} raft-node6`)
  await assertStatus(await token(), '200')
  await assertStatus(old, '401')
  for (const kind of KINDS) {
    await healthy(kind)
    assert.match(await run(HALVES[kind].list), /\bsaved/)
  }
})
