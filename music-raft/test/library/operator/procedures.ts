import assert from 'node:assert/strict'
import { MemoryDisk } from '../../../../common/record-log/test/memory-disk.ts'
import { prepareRestore } from '../../../library/backup/restored-disk.ts'
import { Replica } from '../../../library/replica/replica.ts'
import { addressOf } from '../../simulation/plan.ts'
import { type Bank, bankOf, serialsOf, type Version } from './bank.ts'
import type { Program } from './program.ts'
import { stopAndRecover } from './recovery.ts'
import type { Site } from './site.ts'

const IDS = [1, 2, 3, 4, 5]

/** False: it does not apply to the cluster as it is. */
type Procedure = (site: Site) => Promise<boolean>

/** What docs/LIBRARY.md tells an operator to do. Each begins with a settled cluster. */
export const PROCEDURES: Readonly<Record<string, Procedure>> = {
  async wipe(site) {
    const before = [...site.acknowledged]
    const spare = Math.floor((site.members.length - 1) / 2)
    const lost = new Set(Array.from({ length: spare }, () => site.anyMember()))
    for (const member of lost) await site.stop(member)
    for (const member of lost) {
      member.wipe()
      site.start(member, site.random.chance(0.8))
    }
    for (const member of lost) await refill(site, member, before)
    return lost.size > 0
  },

  async grow(site) {
    const id = site.random.any(IDS.filter((each) => !site.members.some((it) => it.id === each)))
    if (id === undefined) return false
    const { library, version } = site.leader
    const added = site.provide(id)
    added.version = version
    site.start(added)
    await site.call(library.addMember(id, addressOf(id)))
    return true
  },

  async shrink(site) {
    if (site.members.length === 1) return false
    const removed = site.anyMember()
    const { leader } = site
    if (removed !== leader && site.members.length > 2 && site.random.chance(0.3))
      await site.stop(removed)
    await site.call(leader.library.removeMember(removed.id))
    site.members = site.members.filter((member) => member !== removed)
    await site.stop(removed)
    return true
  },

  async deploy(site) {
    const next = site.members.some(({ version }) => version === 1) ? 2 : 3
    for (const member of site.members) {
      await restartWith(site, member, next)
      if (member.version < 3) continue
      const isRefused = site.members.some(({ version }) => version < 3)
      const error = await site.call(site.write(member, 'fee'))
      assert.equal(error?.code, isRefused ? 'NO_EFFECT' : undefined)
    }
    return true
  },

  /** The steps for an edited command, one node at a time or all together. */
  async closeWithSnapshot(site) {
    const isRolling = site.random.chance(0.7)
    site.isBusy &&= isRolling
    await site.pass(1000)
    for (const group of isRolling ? site.members.map((each) => [each]) : [site.members]) {
      for (const member of group) await site.closeWithSnapshot(member)
      for (const member of group) site.start(member)
      await site.until('they are ready', () => group.every(({ isReady }) => isReady))
    }
    return true
  },

  /** `Program.stops` takes a refusal, and `Site.settle` demands the report. */
  async rollBack(site) {
    const older = site.random.pick([1, 2, 2] as const)
    const newer = site.members.filter(({ version }) => version > older)
    for (const member of newer.slice(site.random.below(newer.length)))
      await restartWith(site, member, older)
    return newer.length > 0
  },

  async backUp(site) {
    site.archive = await backUp(site, site.anyMember(), false)
    return true
  },

  /** Goes back to the last backup. */
  async restore(site) {
    if (site.archive === null) return false
    await restore(site, site.archive)
    return true
  },

  /** Only the leader keeps its disk. */
  async loseMajority(site) {
    const { leader } = site
    await site.pass(site.random.below(1000))
    site.isBusy = false
    for (const member of site.members.filter((each) => each !== leader)) {
      await site.stop(member, 'power')
      member.wipe()
      if (site.random.chance(0.5)) site.start(member)
    }
    if (site.random.chance(0.5)) {
      await site.stop(leader)
      site.start(leader)
      await site.until('the survivor is open', () => leader.isOpen)
    }
    await restore(site, await backUp(site, leader, true))
    return true
  },

  async recover(site) {
    const file = await stopAndRecover(site)
    site.checkHolds('a recovered backup', await serialsIn(file), site.acknowledged)
    await restore(site, file)
    return true
  },

  async snapshot(site) {
    const some = site.random.chance(0.5) ? site.members : [site.anyMember()]
    for (const member of some) await site.snapshot(member)
    return true
  },
}

async function restartWith(site: Site, member: Program, version: Version): Promise<void> {
  site.isBusy = true
  await site.stop(member)
  member.version = version
  site.start(member)
  await site.until(`n${member.id} is ready`, () => member.isReady)
  await site.settle()
}

/** Meanwhile a timer of the program takes stale backups, and the process may be restarted. */
async function refill(site: Site, member: Program, before: readonly number[]): Promise<void> {
  const files = new Set<Buffer>()
  const noteRefusal = (): void => site.world.count('stale backup refused')
  let restartAt = site.random.chance(0.3) ? 1 + site.random.below(10) : Number.POSITIVE_INFINITY
  let backedUpAt = -1
  member.file = null
  const step = (): boolean => {
    const lastIndex = member.server?.log.lastIndex ?? backedUpAt
    if (member.file !== null) files.add(member.file)
    if (lastIndex >= restartAt) {
      restartAt = Number.POSITIVE_INFINITY
      member.crash()
    } else if (lastIndex !== backedUpAt) {
      backedUpAt = lastIndex
      member.library.backup('file', { stale: true }).catch(noteRefusal)
    }
    return member.isReady
  }
  await site.until(`n${member.id} is ready`, step, 2)
  for (const file of files) site.checkHolds('a stale backup', await serialsIn(file), before)
}

async function backUp(site: Site, member: Program, stale: boolean): Promise<Buffer> {
  const before = [...site.acknowledged]
  member.file = null
  await site.call(member.library.backup('file', { stale }))
  const file = member.file ?? assert.fail('no file was written')
  site.checkHolds('a backup', await serialsIn(file), before)
  return file
}

/** Begins a new cluster, of any size. */
async function restore(site: Site, file: Buffer): Promise<void> {
  const { version } = site.anyMember()
  const { counts } = site.world
  site.world = site.newWorld()
  for (const [what, times] of counts) site.world.count(what, times)
  site.members = []
  site.acknowledged = new Set(await serialsIn(file))
  for (const id of IDS.slice(0, site.random.pick([1, 3, 3, 5]))) site.provide(id)
  for (const member of site.members) {
    const fileSystem = new MemoryDisk()
    const fill = await prepareRestore(() => chunksOf(file), bankOf(3), member.id, site.peers)
    await fill(member.directory, { fileSystem, segmentBytes: site.world.plan.disk.segmentBytes })
    member.putBack(fileSystem)
    member.version = version
  }
  for (const member of site.members) site.start(member)
}

async function serialsIn(file: Buffer): Promise<number[]> {
  const replica = new Replica(bankOf(3))
  await replica.restore(chunksOf(file))
  return serialsOf(replica.state as Bank)
}

async function* chunksOf(file: Buffer): AsyncGenerator<Uint8Array> {
  yield file
}
