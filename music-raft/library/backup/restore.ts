import { openDataDirectory } from '../../../common/disk/data-directory.ts'
import { RaftError } from '../error.ts'
import { explain } from '../explain.ts'
import { type AnyMachine, type Commands, defineMachine, type Machine } from '../machine/machine.ts'
import { checkOptions, checkText, type RaftOptions } from '../options.ts'
import { readBackup } from './backup-file.ts'
import { prepareRestore } from './restored-disk.ts'

/**
 * Fills the empty `dataDir` of one node of a new cluster from a file of `backup`. Call it for every node in `peers`, with
 * the same file and the options that `openRaft` then gets. Rejects with RaftError.
 */
export async function restoreBackup<State, C extends Commands<State>, Row>(
  file: string,
  options: RaftOptions<Machine<State, C, Row>>,
): Promise<void> {
  checkText('file', file)
  const voters = checkOptions(options)
  const machine = defineMachine(options.machine) as unknown as AnyMachine
  const { id: nodeId, dataDir } = options
  try {
    const fill = await prepareRestore(() => readBackup(file), machine, nodeId, voters)
    await using data = await openDataDirectory(dataDir, `the restore of node ${nodeId}`)
    await fill(data.path)
  } catch (cause) {
    throw new RaftError('NO_EFFECT', `${file} was not restored: ${explain(cause)}`, { cause })
  }
}
