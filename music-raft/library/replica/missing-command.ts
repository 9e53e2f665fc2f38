import { ConfigError } from '../../../common/process/config-error.ts'
import { MISSING_COMMAND_ADVICE } from '../checks/advice.ts'

/** The data need a command that the machine does not have. The message adds the steps for a node. */
export class MissingCommand extends ConfigError {
  /** The message without those steps. */
  readonly problem: string

  constructor(problem: string) {
    super([problem, MISSING_COMMAND_ADVICE])
    this.problem = problem
  }
}
