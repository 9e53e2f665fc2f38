import type { CoordinatorSnapshot } from '../coordinator/driver.ts'
import type { CoordinatorRecord } from '../protocol/coordinator-io.ts'
import { beginReplacement, finishReplacement, writeNewLog } from '../shell/storage/replacement.ts'

/**
 * Gives a coordinator a new log, which has decided nothing and remembers these requests. Returns the folder with the
 * old content; null: there was none.
 */
export async function replaceDecisionLog(
  directory: string,
  node: string,
  requests: readonly CoordinatorRecord[],
): Promise<string | null> {
  const core = {
    lineage: { log: '', position: 0, incarnations: [] },
    lastCommits: [],
    unfinished: [],
  }
  await writeNewLog<CoordinatorSnapshot>(await beginReplacement(directory), node, {
    core,
    requests,
  })
  return finishReplacement(directory)
}
