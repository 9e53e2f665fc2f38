import { messageOf } from '../../common/errors.ts'
import { containerCommands } from '../../common/operator/container-commands.ts'
import { type Alternative, Refusal, type Step } from '../../common/operator/maintenance.ts'
import { titleOf } from '../processes/control.ts'
import { CLUSTER_NAMES, type DeployedCluster } from './deployment.ts'

/** A next step as people read it: a command, or a sentence. */
export type Advice = { readonly command: string } | { readonly text: string }

/** What to do in place of the usual advice. See `Alternative`. */
export interface AlternativeAdvice {
  readonly when: string
  readonly next: readonly Advice[]
}

export function adviceFor(cluster: DeployedCluster, steps: readonly Step[]): readonly Advice[] {
  return steps.flatMap((step): readonly Advice[] => {
    if (step.do === 'manual') return [{ text: step.text }]
    const commands = asAdvice(cluster.commands(step))
    if (step.do === 'restart' && commands.length === 0) {
      return [{ text: `End the process of ${step.nodes.join(', ')}, and start it again.` }]
    }
    if (step.do === 'certificates' && commands.length === 0) {
      return [{ text: 'Renew the certificates as docs/MACHINES.md says.' }]
    }
    return step.do === 'wait' ? [{ text: 'Wait a moment, and look again:' }, ...commands] : commands
  })
}

export function alternativesFor(
  cluster: DeployedCluster,
  alternatives: readonly Alternative[],
): readonly AlternativeAdvice[] {
  return alternatives.map(({ when, steps }) => ({ when, next: adviceFor(cluster, steps) }))
}

export function asAdvice(commands: readonly string[]): readonly { readonly command: string }[] {
  return commands.map((command) => ({ command }))
}

/**
 * Commands that follow each other are one line, joined by `&&`. So a pasted block ends at its first failure, and a
 * command that asks a question does not take the next command for the answer.
 */
export function linesOf(
  advice: readonly Advice[],
  alternatives: readonly AlternativeAdvice[] = [],
): readonly string[] {
  const hasFile = advice.some((each) => 'command' in each && / FILE\b/.test(each.command))
  const lines = hasFile ? ['    Replace FILE with the name of your backup.'] : []
  for (const [index, each] of advice.entries()) {
    const followsCommand = 'command' in (advice[index - 1] ?? {})
    if ('text' in each) lines.push(`    ${each.text}`)
    else lines.push(followsCommand ? `${lines.pop()} && ${each.command}` : `    $ ${each.command}`)
  }
  for (const { when, next } of alternatives) {
    lines.push(`    Or, ${when.replace(/^./, (first) => first.toLowerCase())}:`)
    lines.push(...linesOf(next).map((line) => `  ${line}`))
  }
  return lines
}

/** A command has failed or was refused, and this is what to do. */
export class AdvisedError extends Error {
  readonly advice: readonly Advice[]
  readonly alternatives: readonly AlternativeAdvice[]
  constructor(
    message: string,
    advice: readonly Advice[],
    alternatives: readonly AlternativeAdvice[] = [],
  ) {
    super(message)
    this.advice = advice
    this.alternatives = alternatives
  }
}

/** Gives the error of a half its commands. `otherwise` is for an error that names no step. */
export function advised(
  cluster: DeployedCluster,
  error: unknown,
  otherwise: readonly Advice[],
): AdvisedError {
  if (error instanceof AdvisedError) return error
  const { next = [], alternatives = [] } = error instanceof Refusal ? error : {}
  return new AdvisedError(
    messageOf(error),
    next.length > 0 ? adviceFor(cluster, next) : otherwise,
    alternativesFor(cluster, alternatives),
  )
}

/** The steps that restart `votelab start` itself. */
export function restartOfAll(cluster: DeployedCluster): readonly Advice[] {
  return [
    { text: 'End the command that runs the nodes, with Ctrl-C. Then:' },
    ...asAdvice(cluster.again('start')),
  ]
}

/**
 * Why the answers at the ports of a cluster say nothing about this folder. Null: they do. `words` are for `votelab` in a
 * container.
 */
export function runsElsewhere(cluster: DeployedCluster, words: string): AdvisedError | null {
  const { kind, usage, whereItRuns } = cluster
  if (usage === 'moved') {
    const text = `The ${titleOf(CLUSTER_NAMES[kind])} needs a restart, and no repair. ${whereItRuns}`
    return new AdvisedError(text, restartOfAll(cluster))
  }
  if (usage !== 'elsewhere') return null
  const text = `The ${titleOf(CLUSTER_NAMES[kind])} runs on this machine, but not with these data.`
  if (whereItRuns !== '') {
    return new AdvisedError(
      `${text} ${whereItRuns}`,
      [{ text: 'If you meant another folder, name it with --data.' }],
      [{ when: 'To run the data here in their place', next: restartOfAll(cluster) }],
    )
  }
  const compose = containerCommands({ STARTED_BY: 'compose' })
  const first = kind === 'music' ? 'raft-node1' : 'http-node1'
  return new AdvisedError(text, [
    { text: 'If it was started with --data, give the same folder here. If it runs in containers:' },
    ...asAdvice(compose?.run(first, words) ?? []),
  ])
}
