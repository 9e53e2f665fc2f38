import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Argument, type Command, InvalidArgumentError, Option } from 'commander'
import { quoted } from '../../common/quoted.ts'
import type { ExerciseCommand, ExerciseOptions } from '../../exercises/cli.ts'
import type { CommandFormatter } from '../command-formatter.ts'

/** A computed address keeps the exercises out of this program's bundle. */
const EXERCISES = pathToFileURL(join(import.meta.dirname, '../../exercises/cli.js')).href
const MAX_SEED = 999_999_999
const MAX_EFFORT = 1_000

type Flags = Pick<ExerciseOptions, 'new' | 'svg' | 'replay' | 'seed' | 'effort'>

export function addExerciseCommand(
  program: Command,
  called: CommandFormatter,
  cwd: () => string,
): void {
  program
    .command('exercise')
    .description('check your own Raft or two-phase commit, and draw a counter-example')
    .addArgument(new Argument('<protocol>', 'what the file implements').choices(['raft', '2pc']))
    .argument('<file>', 'one node, in TypeScript or JavaScript')
    .addOption(
      new Option('--new', 'write a starter, unless the file exists').conflicts([
        'svg',
        'replay',
        'seed',
        'effort',
      ]),
    )
    .option('--svg <file>', 'save the diagram of a counter-example')
    .option('--seed <number>', 'try other runs', wholeNumber(0, MAX_SEED), 0)
    .option('--effort <number>', 'try so many times as many runs', wholeNumber(1, MAX_EFFORT), 1)
    .addOption(
      new Option('--replay <run>', 'repeat only the run of a verdict').conflicts([
        'seed',
        'effort',
      ]),
    )
    .addHelpText(
      'after',
      '\nExit code 0: no rule was broken. 1: a counter-example. 2: it could not run.',
    )
    .action(async (protocol: ExerciseOptions['protocol'], file: string, flags: Flags) => {
      const bundle: { ExerciseCommand: typeof ExerciseCommand } = await import(EXERCISES)
      const command = called(`exercise ${protocol} ${quoted(file)}`)
      const options = { ...flags, protocol, file, cwd: cwd(), command }
      process.exitCode = new bundle.ExerciseCommand(options).run()
    })
}

function wholeNumber(least: number, most: number): (text: string) => number {
  return (text) => {
    const number = Number(text)
    if (/^\d+$/.test(text) && number >= least && number <= most) return number
    throw new InvalidArgumentError(`It must be a whole number from ${least} to ${most}.`)
  }
}
