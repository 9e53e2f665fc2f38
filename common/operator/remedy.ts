import { CorruptLog, OlderCopy, RestoreUnfinished, StorageFailure } from '../disk/storage-errors.ts'
import { messageOf } from '../errors.ts'
import { ConfigError } from '../process/config-error.ts'
import { containerCommands, nodeNameIn } from './container-commands.ts'

/**
 * The message of a fatal error. If it is about the disk, it ends with the command that helps. `votelab start` tells its
 * nodes in VOTELAB_COMMAND how people call it, with WORD in place of the subcommand.
 */
export function withRemedy(error: unknown, environment: NodeJS.ProcessEnv): string {
  const message = messageOf(error)
  const node = nodeNameIn(environment)
  if (node === null) return message
  const container = containerCommands(environment)
  const called = (word: string, argument: string) =>
    `${(environment['VOTELAB_COMMAND'] ?? 'votelab WORD').replace('WORD', word)} ${argument}`
  const repair = container?.repair(node, `repair ${node}`).join(' && ') ?? called('repair', node)
  const sentence = message.endsWith('.') ? message : `${message}.`
  if (error instanceof RestoreUnfinished) {
    return `${sentence} To repeat it: ${container?.restore(node) ?? called('restore', 'FILE')}`
  }
  if (error instanceof CorruptLog || error instanceof OlderCopy) {
    return `${sentence} To repair the node: ${repair}`
  }
  if (error instanceof StorageFailure) {
    return `${sentence} Start the node again. If that fails too, replace the disk and run: ${repair}`
  }
  if (
    error instanceof ConfigError &&
    /DATA_DIR belongs to|whose data is in DATA_DIR/.test(message)
  ) {
    return `${sentence} If the right disk is lost: ${repair}`
  }
  return message
}
