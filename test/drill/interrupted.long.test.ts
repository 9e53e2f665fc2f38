// Repairs and restores that are killed at each of their steps, or that run at the same time.
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { RESTORE_MARKER } from '../../common/operator/maintenance.ts'
import * as music from '../../music-raft/operator/read-disk.ts'
import * as pictures from '../../picture-2pc/operator/local-disk.ts'
import { checksumsIn } from '../../picture-2pc/operator/local-pictures.ts'
import { MUSIC_NODES, PICTURE_NODES } from '../support/situations.ts'
import { isThorough, sampleOf } from '../support/thorough.ts'
import { ALL, PARTICIPANTS } from './disasters.ts'
import { copyDisk, damageLogs, emptyDisk, replaceDisk } from './disks.ts'
import { Installation, killedAtStep } from './installation.ts'
import { Operator } from './operator.ts'
import { missing, write } from './users.ts'

const NAMES = ['one', 'two']
const STRIDE = isThorough ? 1 : 5
const HALVES = { '2pc': PICTURE_NODES, raft: MUSIC_NODES } as const
type Half = keyof typeof HALVES

// These tests share one installation, whose nodes are stopped between them.
let at: Installation
const diskOf = (node: string) => join(at.data, node)
const copyOf = (node: string) => join(at.folder, 'copies', node)

before(async () => {
  at = await Installation.create()
  await at.start()
  for (const half of ['2pc', 'raft'] as const) for (const name of NAMES) await write(at, half, name)
  await at.succeed('backup', 'backup.tar')
  await at.stop()
  for (const node of ALL) await copyDisk(diskOf(node), copyOf(node))
})
after(() => at[Symbol.asyncDispose]())

/** What a node would start with. Null: it would not start. */
async function contentOf(node: string): Promise<string | null> {
  const directory = diskOf(node)
  if (existsSync(join(directory, RESTORE_MARKER))) return null
  if (MUSIC_NODES.includes(node)) {
    const { disk, facts } = await music.examineDisk(directory)
    if (facts === null) return disk.kind === 'empty' ? 'empty' : null
    return facts.recovering ? 'refilled' : `${facts.tracks} of ${facts.voters.length}`
  }
  if (!PARTICIPANTS.includes(node)) {
    const { condition } = (await pictures.readCoordinatorDisk(node, directory, PARTICIPANTS)).disk
    return condition === 'sound' || condition === 'empty' ? condition : null
  }
  const { disk, state } = await pictures.readParticipantDisk(node, directory, PARTICIPANTS)
  if (disk.condition !== 'sound') return disk.condition === 'empty' ? 'empty' : null
  const files = await checksumsIn(directory, null, () => undefined)
  return `${state?.pictures.filter(([, { blob, sha256 }]) => files.get(blob) === sha256).length}`
}

async function assertHeals(half: Half): Promise<void> {
  for (const node of ALL) if (!HALVES[half].includes(node)) await emptyDisk(diskOf(node))
  await at.start(half)
  await new Operator(at, join(at.folder, 'backup.tar')).heal()
  assert.deepEqual(await missing(at, half, NAMES), [])
  await at.stop()
}

/** Kills the command at its first step, then STRIDE steps later, and so on until it ends by itself. Returns how often. */
async function killAtEachStep(
  words: readonly string[],
  prepare: () => Promise<void>,
  check: () => Promise<void>,
): Promise<number> {
  for (let step = 1; ; step += STRIDE) {
    await prepare()
    const { code, text } = await at.run(words, { env: killedAtStep(step) })
    if (code !== null) {
      assert.equal(code, 0, text)
      assert(step > Math.max(4, STRIDE + 1), 'it was hardly killed')
      return (step - 1) / STRIDE
    }
    await check().catch((cause) =>
      assert.fail(new Error(`killed at step ${step}: ${cause}`, { cause })),
    )
  }
}

interface Repair {
  readonly half: Half
  readonly node: string
  readonly harm: () => Promise<unknown>
  /** What the disk may hold after a kill, and last what it holds after the repair. */
  readonly contents: readonly (string | null)[]
}

const damaged = (node: string) => () => damageLogs(diskOf(node))
const REPAIRS: Record<string, Repair> = {
  'a participant': {
    half: '2pc',
    node: 'grpc-node2',
    harm: damaged('grpc-node2'),
    contents: [null, '2'],
  },
  'the coordinator': {
    half: '2pc',
    node: 'http-node1',
    harm: damaged('http-node1'),
    contents: [null, 'sound'],
  },
  'a music node': {
    half: 'raft',
    node: 'raft-node2',
    harm: damaged('raft-node2'),
    contents: [null, 'refilled'],
  },
  'a lost majority': {
    half: 'raft',
    node: 'raft-node1',
    harm: () => Promise.all(MUSIC_NODES.slice(1).map((node) => emptyDisk(diskOf(node)))),
    contents: ['2 of 5', '2 of 1'],
  },
}

for (const [what, { half, node, harm, contents }] of sampleOf(Object.entries(REPAIRS), 2)) {
  const words = ['repair', node, '--i-understand']
  const prepare = async () => {
    for (const each of HALVES[half]) await replaceDisk(diskOf(each), copyOf(each))
    await harm()
  }
  const assertRepaired = async () => {
    assert.equal(await contentOf(node), contents.at(-1))
    const old = (await readdir(copyOf(node), { recursive: true })).filter((name) =>
      /(\.log|identity\.json)$/.test(name),
    )
    const folders = [
      '',
      ...(await readdir(diskOf(node))).filter((name) => name.startsWith('before-')),
    ]
    const isWhole = (folder: string) =>
      old.every((name) => existsSync(join(diskOf(node), folder, name)))
    assert(folders.slice(half === 'raft' ? 0 : 1).some(isWhole), 'the old content is in one place')
  }

  test(`if the repair of ${what} is killed at any step, running it again completes it`, async (t) => {
    const kills = await killAtEachStep(words, prepare, async () => {
      assert(contents.includes(await contentOf(node)), 'a node would start on half a disk')
      await at.succeed(...words)
      await assertRepaired()
    })
    t.diagnostic(`${kills} kills`)
    await assertHeals(half)
  })

  test(`of three concurrent repairs of ${what}, at least one succeeds, and the node ends up repaired`, async () => {
    await prepare()
    const outcomes = await Promise.all([1, 2, 3].map(() => at.run(words)))
    assert(
      outcomes.some(({ code }) => code === 0),
      outcomes.map(({ text }) => text).join(),
    )
    await assertRepaired()
    await assertHeals(half)
  })
}

for (const half of ['2pc', 'raft'] as const) {
  const words = ['restore', 'backup.tar', '--cluster', half]
  const whole = half === 'raft' ? MUSIC_NODES.map(() => '2 of 5') : ['sound', '2', '2', '2']
  const contents = () => Promise.all(HALVES[half].map(contentOf))
  const prepare = async () => {
    for (const node of HALVES[half]) await emptyDisk(diskOf(node))
  }

  test(`if a restore of the ${half} cluster is killed at any step, it can be run again to completion`, async (t) => {
    const kills = await killAtEachStep(words, prepare, async () => {
      const found = await contents()
      for (const [at, each] of found.entries())
        assert([null, 'empty', whole[at]].includes(each), `${found}`)
      assert(!found.includes('empty') || !found.some((each, at) => each === whole[at]), `${found}`)
      if (found.every((each, at) => each === whole[at])) return
      if (found.some((each, at) => each === whole[at] && each !== 'sound')) {
        // It was killed while it removed its markers. The printed command deletes the finished disks. The log of the
        // coordinator alone holds no data, and is replaced.
        assert.match((await at.run(words)).text, /delete it first:\n +\$ npm run reset/)
        await at.succeed('reset', '--cluster', half)
      }
      await at.succeed(...words)
      assert.deepEqual(await contents(), whole)
    })
    t.diagnostic(`${kills} kills`)
    await assertHeals(half)
  })

  test(`of three concurrent restores of the ${half} cluster, exactly one succeeds, and all nodes end up restored`, async () => {
    await prepare()
    const outcomes = await Promise.all([1, 2, 3].map(() => at.run(words)))
    const said = outcomes.map(({ text }) => text).join()
    assert.equal(outcomes.filter(({ code }) => code === 0).length, 1, said)
    assert.deepEqual(await contents(), whole, said)
    await assertHeals(half)
  })

  test(`rerunning an interrupted restore of the ${half} cluster refuses to overwrite data copied onto the disks in the meantime`, async () => {
    await prepare()
    const killed = await at.run(words, { env: killedAtStep(HALVES[half].length + 1) })
    assert.equal(killed.code, null, killed.text)
    for (const node of HALVES[half]) await copyDisk(copyOf(node), diskOf(node))
    const { code, text } = await at.run(words)
    assert.equal(code, 1)
    assert.match(text, /holds data that no restore has written/)
  })
}
