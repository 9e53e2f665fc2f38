import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { removeFolder, temporaryFolder } from '../../../../test/support/leftovers.ts'
import { recoverBackup } from '../../../library/index.ts'
import { CHECK } from '../../../shell/entry-kinds.ts'
import { bankOf } from './bank.ts'
import type { Program } from './program.ts'
import type { Site } from './site.ts'

/** More entries than the next leader appends before all nodes stop. */
const UNCOMMITTED_ENTRIES = 40

/** Stops all nodes under writes, and recovers from a majority of their disks, or from all. Resolves with the backup. */
export async function stopAndRecover(site: Site): Promise<Buffer> {
  const { random, members } = site
  const deposed = members.length > 2 && random.chance(0.5) ? await leaveLongerLog(site) : null
  await site.pass(random.below(1000))
  site.isBusy = false
  for (const member of members) if (member.isUp) await site.stop(member)
  const lost = new Set<Program>()
  for (let left = random.below(Math.ceil(members.length / 2)); left > 0; left -= 1)
    lost.add(site.anyMember())
  if (deposed !== null && !lost.has(deposed)) site.world.count('recovery beside a longer log')
  if (lost.size > 0) site.world.count('recovery without a minority')
  if (members.some(({ id }) => id > members.length)) site.world.count('recovery of changed members')
  site.world.count(`recovery of ${members.length}`)

  const folder = temporaryFolder('recovery-')
  try {
    const file = join(folder, 'backup')
    const dataDirs = members.filter((it) => !lost.has(it)).map((it) => copyOut(it, folder))
    const { missingMembers } = await recoverBackup(file, { dataDirs, machine: bankOf(3) })
    assert.deepEqual(new Set(missingMembers), new Set([...lost].map(({ id }) => id)))
    return gunzipSync(readFileSync(file))
  } finally {
    removeFolder(folder)
  }
}

/** The leader is left with the longest log. The other nodes then acknowledge a write in a later term. */
async function leaveLongerLog(site: Site): Promise<Program> {
  const { leader } = site
  const others = site.members.filter((member) => member !== leader)
  site.isBusy = false
  for (const member of others) {
    member.isWanted = false
    member.crash()
  }
  const { loop, log } = leader.server ?? assert.fail()
  const end = log.lastIndex + UNCOMMITTED_ENTRIES
  for (let left = UNCOMMITTED_ENTRIES; left > 0; left -= 1)
    loop?.submit({ kind: 'propose', requestId: 0, command: CHECK, data: Buffer.from('0') })
  await site.until('it has saved them', () => (loop?.status.savedIndex ?? 0) >= end)
  await site.stop(leader, 'process')
  await site.pass(1000) // its last messages are lost
  for (const member of others) site.start(member)
  await site.until('the others are ready', () => others.every(({ isReady }) => isReady))
  assert.ifError(await site.call(site.write(site.leader, 'transfer')))
  assert((site.leader.server?.log.lastIndex ?? end) < end)
  return leader
}

/** Writes a simulated disk into a real directory. */
function copyOut(program: Program, folder: string): string {
  const [disk, directory] = [program.copyDisk(), join(folder, `${program.id}`)]
  for (const path of disk.paths) {
    const to = join(directory, relative(program.directory, path))
    mkdirSync(dirname(to), { recursive: true })
    writeFileSync(to, disk.bytes(path))
  }
  return directory
}
