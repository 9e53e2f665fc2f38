import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { nodeFileSystem } from '../../common/disk/file-system.ts'
import { replayLog } from '../../common/record-log/replay.ts'
import { decodeEntry } from '../../music-raft/shell/entry-codec.ts'
import { decodeControl } from '../../music-raft/shell/storage/records.ts'
import { readWal } from '../../picture-2pc/shell/storage/write-ahead-log.ts'

/** The kinds of entries, records and files on the disks in a folder, like `music PLAYTRACK` or `participant prepare`. */
export async function storedKinds(folder: string): Promise<Set<string>> {
  const kinds = new Set<string>()
  for (const name of readdirSync(folder)) {
    const [disk, raft] = [join(folder, name), join(folder, name, 'data-1')]
    if (existsSync(raft)) {
      const owner = name.startsWith('library') ? 'library' : 'music'
      if (existsSync(join(raft, 'snapshot'))) kinds.add(`${owner} snapshot`)
      await replayLog(nodeFileSystem, raft, (_sequence, record) => {
        kinds.add(`${owner} ${decodeEntry(record)?.command ?? decodeControl(record)?.kind}`)
      })
    } else if (/^(http|grpc)-node\d$/.test(name)) {
      const owner = name.startsWith('http') ? 'coordinator' : 'participant'
      const { snapshot, records } = await readWal<{ type: string }, object>(disk)
      if (snapshot !== null) kinds.add(`${owner} checkpoint`)
      for (const { type } of records) kinds.add(`${owner} ${type}`)
    }
  }
  return kinds
}
