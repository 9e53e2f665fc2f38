import { messageOf } from '../../common/errors.ts'
import { containerCommands } from '../../common/operator/container-commands.ts'
import { Refusal, type Step } from '../../common/operator/maintenance.ts'
import { CLUSTER_NAMES, type DeployedCluster } from './deployment.ts'

/** A next step as people read it: a command, or a sentence. */
export type Advice = { readonly command: string } | { readonly text: string }

export function adviceFor(cluster: DeployedCluster, steps: readonly Step[]): readonly Advice[] {
  return steps.flatMap((step): readonly Advice[] => {
    if (step.do === 'manual') return [{ text: step.text }]
    const commands = asAdvice(cluster.commands(step))
    return step.do === 'wait' ? [{ text: 'Wait a moment, and look again:' }, ...commands] : commands
  })
}

export function asAdvice(commands: readonly string[]): readonly Advice[] {
  return commands.map((command) => ({ command }))
}

export function linesOf(advice: readonly Advice[]): readonly string[] {
  return advice.map((each) => ('command' in each ? `    $ ${each.command}` : `    ${each.text}`))
}

/** A command has failed or was refused, and this is what to do. */
export class AdvisedError extends Error {
  readonly advice: readonly Advice[]
  constructor(message: string, advice: readonly Advice[]) {
    super(message)
    this.advice = advice
  }
}

/** Gives the error of a half its commands. `otherwise` is for an error that names no step. */
export function advised(
  cluster: DeployedCluster,
  error: unknown,
  otherwise: readonly Advice[],
): AdvisedError {
  if (error instanceof AdvisedError) return error
  const steps = error instanceof Refusal ? error.next : []
  return new AdvisedError(
    messageOf(error),
    steps.length > 0 ? adviceFor(cluster, steps) : otherwise,
  )
}

/** For a cluster whose ports belong to nodes with other data. `words` are for `votelab` in a container of `node`. */
export function runsElsewhere(
  { kind }: DeployedCluster,
  words: string,
  node?: string,
): AdvisedError {
  const compose = containerCommands({ STARTED_BY: 'compose' })
  const first = kind === 'music' ? 'raft-node1' : 'http-node1'
  const commands = node === undefined ? compose?.run(first, words) : compose?.repair(node, words)
  return new AdvisedError(`${CLUSTER_NAMES[kind]} runs on this machine, but not with these data.`, [
    { text: 'If it was started with --data, give the same folder here. If it runs in containers:' },
    ...asAdvice(commands ?? []),
  ])
}
