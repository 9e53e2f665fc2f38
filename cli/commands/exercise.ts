import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Argument, type Command, InvalidArgumentError, Option } from 'commander'
import { quoted } from '../../common/quoted.ts'
import type * as Exercises from '../../exercises/cli.ts'
import type { CommandFormatter } from '../command-formatter.ts'

/** A computed address keeps the exercises out of this program's bundle. */
const EXERCISES = pathToFileURL(join(import.meta.dirname, '../../exercises/cli.js')).href
const MAX_SEED = 999_999_999
const MAX_EFFORT = 1_000
const FOR_ONE_FILE = ['new', 'svg', 'replay'] as const

type Flags = Omit<Exercises.ExerciseOptions, 'protocol' | 'file' | 'cwd' | 'command'> & {
  json?: true
}

export function addExerciseCommand(
  program: Command,
  called: CommandFormatter,
  cwd: () => string,
): void {
  const exercise = program.command('exercise')
  exercise
    .description('check your own Raft or two-phase commit, and draw a counter-example')
    .addArgument(new Argument('<protocol>', 'what the file implements').choices(['raft', '2pc']))
    .argument('<file...>', 'one node, in TypeScript or JavaScript; several files give a table')
    .addOption(new Option('--part <part>', 'check only this part of Raft').choices(['elections']))
    .addOption(
      new Option('--json', 'print a line of JSON for each file').conflicts(FOR_ONE_FILE.slice()),
    )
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
      '\nExit code 0: no rule was broken. 1: a counter-example. 2: it could not run. Of several, the highest counts.',
    )
    .action(async (protocol: 'raft' | '2pc', files: string[], flags: Flags) => {
      if (flags.part && protocol !== 'raft') exercise.error('error: only raft has a --part')
      const forOne = FOR_ONE_FILE.find((name) => name in flags)
      if (forOne && files.length > 1) exercise.error(`error: --${forOne} takes one file`)
      const part = flags.part ? ` --part ${flags.part}` : ''
      const all = files.map((file) => {
        const command = called(`exercise ${protocol} ${quoted(file)}${part}`)
        return { ...flags, protocol, file, cwd: cwd(), command }
      })
      const { ExerciseCommand, gradeFiles }: typeof Exercises = await import(EXERCISES)
      const only = all.length === 1 && !flags.json ? all[0] : undefined
      process.exitCode = only
        ? new ExerciseCommand(only).run()
        : await gradeFiles(all, flags.json === true)
    })
}

function wholeNumber(least: number, most: number): (text: string) => number {
  return (text) => {
    const number = Number(text)
    if (/^\d+$/.test(text) && number >= least && number <= most) return number
    throw new InvalidArgumentError(`It must be a whole number from ${least} to ${most}.`)
  }
}
