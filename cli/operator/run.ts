import { becomeOwner } from '../../common/disk/become-owner.ts'
import { systemMessageOf } from '../../common/disk/storage-errors.ts'
import { containerCommands } from '../../common/operator/container-commands.ts'
import { ConfigError } from '../../common/process/config-error.ts'
import { limitNameLookups } from '../../common/process/name-lookups.ts'
import { AdvisedError, linesOf } from './advice.ts'
import { containerDeployment } from './container.ts'
import type { Context, Deployment, Selection } from './deployment.ts'
import { processDeployment } from './processes.ts'
import { Terminal } from './terminal.ts'

/** Finds out how the clusters were started, runs a command on them, and ends the process with its exit code. */
export async function run(
  context: Context,
  selection: Selection,
  action: (deployment: Deployment, terminal: Terminal) => Promise<number>,
): Promise<never> {
  const { process, environment } = context
  limitNameLookups(environment)
  const terminal = new Terminal(process)
  const docker = containerCommands(environment)
  let code = 1
  try {
    if (docker === null && selection.node !== undefined) {
      throw new Error('--node is for a container. Here, one restore fills the disks of all nodes.')
    }
    if (docker !== null) await becomeOwner(process, environment['DATA_DIR'] ?? '/data')
    const deployment =
      docker === null
        ? await processDeployment(context, selection)
        : containerDeployment(context, selection, docker)
    code = await action(deployment, terminal)
  } catch (error) {
    const lines = error instanceof AdvisedError ? linesOf(error.advice, error.alternatives) : []
    // Anywhere else, a line break comes from a name.
    const said = error instanceof ConfigError ? error.message.split('\n') : [systemMessageOf(error)]
    terminal.warn(...said, ...lines)
  }
  // Attempts to reach nodes that are down would keep the process alive.
  for (const stream of [process.stdout, process.stderr]) {
    await new Promise((resolve) => stream.on('error', resolve).write('', resolve))
  }
  return process.exit(code)
}
