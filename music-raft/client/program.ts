import { Command, CommanderError, Option } from 'commander'
import { createLogger } from '../../common/process/logger.ts'
import type { ClientOptions, RequestIdentity } from './client.ts'
import { addClusterCommands, type Caller } from './commands/cluster.ts'
import { addQueueCommands } from './commands/queue.ts'
import { DEFAULT_ENDPOINTS, parseEndpoints } from './endpoints.ts'
import { clientId, duration, type GlobalOptions, refuseTwoTargets, wholeNumber } from './options.ts'
import { OutputFailed } from './output.ts'
import { inSession, type Perform } from './session.ts'
import { visible } from './table.ts'
import {
  type Environment,
  EXIT,
  type LocalAddresses,
  type Terminal,
  UsageError,
} from './terminal.ts'
import { heedDryRun, optionsOf, refuseOptionsTakenByNpm } from './under-npm.ts'

/** The longest response that is printed. A track with the longest texts is shorter. */
const MAX_SHOWN = 4000

/** The commands that change nothing. */
const READS = ['queue', 'history', 'metadata', 'status', 'members', 'watch', 'completion']

const examples = (local: LocalAddresses | null) => `
Examples:
  music-queue add --id 123 --title "Retry" --artist "Me" --duration 100
  music-queue vote --id 123 --up true
  music-queue queue --json
  music-queue --endpoints ${local?.firstNode ?? 'localhost:15051'} play        through ${local ? 'one node' : 'the gateway of Compose'}
  music-queue status
  music-queue load tracks.csv

Exit status: 0 done · 1 refused or failed · 2 wrong usage · 3 the outcome is unknown.
Standard output is for scripts; calls, progress and reasons go to standard error.`

/**
 * Runs a command line. `name` is how people call the program, and `ofCaller` are options that the caller has taken out of
 * the words; both are for messages. A `refusal` is printed in place of any call of a node. Resolves with the exit code.
 */
export async function run(
  words: readonly string[],
  environment: Environment,
  terminal: Terminal,
  name = 'music-queue',
  local: LocalAddresses | null = null,
  ofCaller: readonly Option[] = [],
  refusal = '',
): Promise<number> {
  let exit: number = EXIT.done
  const perform: Perform = async (command, work, silent) => {
    if (refusal !== '' && !command.opts()['dryRun']) {
      exit = EXIT.refused
      return terminal.err(`music-queue: ${refusal}\n`)
    }
    const options = command.optsWithGlobals<GlobalOptions>()
    const settings = { json: options.json, identity: identityOf(options) }
    const client = clientOptions(options, environment, terminal, silent)
    exit = await inSession(terminal, client, settings, (session) => work(session, options))
  }
  let help = ''
  const program = createProgram(environment, terminal, perform, { name, local }, (text) => {
    help += text.replaceAll('music-queue', name)
  })
  refuseTwoTargets(program)
  heedDryRun(program, environment, (command) => READS.includes(command.name()))
  try {
    for (const option of ofCaller) program.addOption(option)
    refuseOptionsTakenByNpm(program, words, environment, (rest) => `${name} ${rest}`)
    try {
      await program.parseAsync(withWholeValues(program, words), { from: 'user' })
      return exit
    } catch (error) {
      if (!(error instanceof CommanderError)) throw error
      await terminal.out(help)
      return error.exitCode === 0 ? EXIT.done : EXIT.usage
    }
  } catch (error) {
    if (error instanceof OutputFailed) return outputFailed(terminal, error)
    const fromSystem = error instanceof Error && 'syscall' in error
    if (!(error instanceof UsageError) && !fromSystem) throw error
    terminal.err(
      `music-queue: ${fromSystem ? visible(error.message) : visibleLines(error.message)}\n`,
    )
    return fromSystem ? EXIT.refused : EXIT.usage
  }
}

/**
 * Commander looks for -q and -v in every word before a command gets its values, so `--id -vX3` would become `--id -X3`.
 * This joins such a value to its option. Global options may stand between the two.
 */
function withWholeValues(program: Command, words: readonly string[]): string[] {
  const withValue = optionsOf(program).flatMap(({ long, required }) => (required ? long : []))
  const kept: string[] = []
  let waiting: number | null = null // the place of the option whose value comes next
  for (const [at, word] of words.entries()) {
    const isPartOf = ({ long, required }: Option) =>
      long === word.split('=')[0] || (required && long === words[at - 1])
    const isGlobal = /^-[qv]+$/.test(word) || program.options.some(isPartOf)
    if (!isGlobal && waiting !== null && /^-[qv]/.test(word)) kept[waiting] += `=${word}`
    else kept.push(word)
    if (!isGlobal) waiting = waiting === null && withValue.includes(word) ? kept.length - 1 : null
  }
  return kept
}

/** For a message of several lines that may quote the command line. */
function visibleLines(text: string): string {
  return text.split('\n').map(visible).join('\n')
}

/**
 * The output could not be written, though the command may have taken effect. So the text goes to standard
 * error.
 */
function outputFailed(terminal: Terminal, { message, text }: OutputFailed): number {
  const shown = text.length > MAX_SHOWN ? `${text.slice(0, MAX_SHOWN)} …\n` : text
  terminal.err(`music-queue: ${message}; the output would have been:\n${shown}`)
  return EXIT.refused
}

/** The command line as data: help, parsing and completion come from it. */
function createProgram(
  environment: Environment,
  terminal: Terminal,
  perform: Perform,
  caller: Caller,
  help: (text: string) => void,
): Command {
  const program = new Command('music-queue')
    .description('The client of the replicated music queue.')
    .addOption(
      new Option(
        '--endpoints <list>',
        'nodes 1, 2, … as host:port,…, or by id, as 3=host:port,… (QUEUE_ENDPOINTS)',
      ).default(
        environment.QUEUE_ENDPOINTS || DEFAULT_ENDPOINTS,
        environment.QUEUE_ENDPOINTS || 'localhost:50051 to localhost:50055',
      ),
    )
    .addOption(
      new Option('--timeout <time>', 'for all attempts together: 5, 2.5s, 300ms')
        .argParser(duration)
        .default(15_000, '15s'),
    )
    .option('--json', 'print JSON', false)
    .option('-q, --quiet', 'do not log the calls that are made', false)
    .option('-v, --verbose', 'log every attempt, also in load, watch, status and member', false)
    .option('--stale', 'read the state of the asked node at once; it may be old', false)
    .addOption(
      new Option('--client-id <uuid>', 'to repeat an earlier request: its client id').argParser(
        clientId,
      ),
    )
    .addOption(
      new Option('--request-id <number>', 'to repeat an earlier request: its number').argParser(
        wholeNumber,
      ),
    )
    .configureHelp({ showGlobalOptions: true })
    .configureOutput({
      writeOut: help,
      writeErr: (text) =>
        terminal.err(visibleLines(text.replaceAll('music-queue ', `${caller.name} `))),
    })
    .addHelpText('after', examples(caller.local))
    .showHelpAfterError('(--help shows what is allowed)')
    .exitOverride()
  addQueueCommands(program, perform, environment)
  addClusterCommands(program, perform, terminal, caller)
  return program
}

function identityOf({ clientId, requestId }: GlobalOptions): RequestIdentity | null {
  if (clientId === undefined && requestId === undefined) return null
  if (clientId === undefined || requestId === undefined) {
    throw new UsageError('--client-id and --request-id go together')
  }
  return { clientId, requestId }
}

function clientOptions(
  options: GlobalOptions,
  { ADMIN_TOKEN: adminToken, grpc_proxy }: Environment,
  terminal: Terminal,
  silent: 'silent' | undefined,
): ClientOptions {
  const { endpoints, timeout: timeoutMs, quiet, verbose, stale } = options
  const logsCalls = !quiet && (silent === undefined || verbose)
  // Calls to an unreachable cluster are retried. The first round says enough.
  const lines = new Set<string>()
  const write = (line: string) => {
    const said = line.slice(line.indexOf(' '))
    if (verbose || !lines.has(said)) terminal.err(line)
    lines.add(said)
  }
  const { log } = createLogger({
    node: '0',
    level: logsCalls ? 'info' : 'silent',
    format: 'pretty',
    destination: { write },
  })
  const throughProxy = Boolean(grpc_proxy)
  const client = { endpoints: endpointsOf(endpoints), timeoutMs, log, stale, throughProxy }
  const { signal } = terminal
  return adminToken ? { ...client, signal, adminToken } : { ...client, signal }
}

function endpointsOf(text: string) {
  try {
    return parseEndpoints(text)
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error))
  }
}
