import { randomBytes } from 'node:crypto'
import { messageOf } from '../../common/errors.ts'
import type { Member } from '../clusters/clusters.ts'
import { portsFree } from '../clusters/ports.ts'
import { byNpm, type CommandFormatter } from '../command-formatter.ts'
import { type GatewayOptions, openGateway } from '../gateway/gateway.ts'
import { type ControlAddress, serveControl } from '../processes/control.ts'
import { NodeProcess } from '../processes/node-process.ts'
import { readKeys } from '../terminal/keys.ts'
import { openPrinter } from '../terminal/printer.ts'
import { Screen } from '../terminal/screen.ts'
import { codeOf, invitationTo, listed, pagesOf } from './addresses.ts'

export interface Supervised {
  /** `main` is an absolute path, and `env` has all variables that the process gets. */
  readonly members: readonly (Member & { readonly flags?: readonly string[] })[]
  readonly controls: readonly ControlAddress[]
  readonly host: string
  /** It says what kind of terminal there is. */
  readonly environment?: NodeJS.ProcessEnv
  readonly process: NodeJS.Process
  readonly called?: CommandFormatter
  /** Null: only the nodes listen. */
  readonly gateway?: GatewayOptions | null
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
const ADDRESS_CHECK_MS = 2000
/** ANSI colours: cyan, green, yellow, magenta, blue, and the bright versions of these. */
const COLORS = [36, 32, 33, 35, 34, 96, 92, 93, 95, 94]

/**
 * Runs nodes until a signal, Ctrl-C or the command `stop` ends it. Each line that a node prints begins with its name.
 * If a node dies, the others go on, and it stays dead until somebody starts it again. Resolves with the exit code when
 * all have ended. It is 0 if all of them stopped without an error.
 */
export async function supervise({
  members,
  controls,
  host,
  process,
  environment = {},
  called = byNpm,
  gateway: wanted = null,
}: Supervised): Promise<number> {
  const { stdout } = process
  let stop: (why: string) => void = () => undefined
  const stopRequested = new Promise<string>((resolve) => {
    stop = resolve
  })
  for (const signal of SIGNALS) process.on(signal, () => stop(signal))
  const printer = openPrinter(stdout, () => stop('nobody reads the output'))
  const screen = new Screen(stdout, printer.stream, environment)
  const say = (line: string) => screen.line(`--> ${line}`)

  let stopping = false
  let endKeys: (() => void) | null = null
  const prefixes = prefixesOf(members, stdout)
  const secret = randomBytes(32).toString('hex')
  let hadLeader = false
  const sayPages = () => {
    hadLeader = true
    say(`The first leader is elected. ${pages}`)
  }
  const [control] = controls
  // This gives the pages buttons that inject faults and start nodes. Only if no other machine can reach the ports.
  const forPages =
    control === undefined || host !== '127.0.0.1'
      ? {}
      : {
          FAULTS: 'true',
          CONTROL_URL: `http://127.0.0.1:${control.port}/`,
          CONTROL_SECRET: secret,
          no_proxy: '127.0.0.1', // with NODE_USE_ENV_PROXY, a node would ask a proxy for that address
        }
  const served = members.map((member, index) => {
    const { name, main, flags = [], env } = member
    const node = new NodeProcess({
      name,
      main,
      flags,
      env: { ...env, ...forPages },
      print: (line) => {
        screen.line(`${prefixes[index]} ${line}`)
        // The addresses that were printed at the start are out of sight by now.
        if (!hadLeader && line.includes(' became LEADER ')) sayPages()
      },
      ended: (how) => {
        const key = endKeys === null ? '' : `press ${index + 1}, or `
        if (!stopping)
          say(`${name} is dead: ${how}. To start it: ${key}${called(`nodes start ${name}`)}`)
        else if (how !== 'exit code 0') say(`${name} ended with ${how}`)
      },
      portsFree: () => portsFree([member], host, say),
    })
    return { member, process: node }
  })
  const nodes = served.map((each) => each.process)
  const gateway = wanted && (await openGateway(wanted, served, host, say))
  const pages = pagesOf(members, host, gateway ?? { teacher: null, room: null })
  const controlled = { nodes, host, stop: () => stop(called('reset')) }
  await Promise.all(controls.map((address) => serveControl(address, secret, controlled)))
  const orSay = (done: Promise<void>) => done.catch((error) => say(messageOf(error)))
  /** Starts the nodes of one program after those of another, so that the first cluster has a leader sooner. */
  const startInTurn = async () => {
    for (const main of new Set(members.map((member) => member.main))) {
      const next = nodes.filter((_, index) => members[index]?.main === main)
      if (!stopping) await Promise.all(next.map((node) => orSay(node.start())))
    }
  }

  endKeys = readKeys(
    process,
    (key) => {
      const node = nodes[Number(key) - 1]
      if (node !== undefined) void orSay(node.state === 'dead' ? node.start() : node.kill())
    },
    () => stop('Ctrl-C'),
  )
  members.forEach(({ name, ports }, index) => {
    say(`${endKeys === null ? '' : `${index + 1}  `}${name}: ${listed(ports, host)}`)
  })
  if (endKeys !== null) say('Press the number of a node to kill it, and again to start it.')
  const example = called(`nodes kill ${members[0]?.name}`)
  say(`In another terminal: ${example} (or stop, pause, resume, start).`)
  say('Ctrl-C stops all.')
  const room = gateway?.room ?? null
  const picture = room === null ? [] : codeOf(room)
  const invitation = room === null ? [] : [invitationTo(room)]
  for (const row of picture) screen.line(screen.painted(row))
  if (room !== null) for (const sentence of [...invitation, pages]) say(sentence)
  const keys = endKeys === null ? '' : `Keys 1 to ${nodes.length} kill and start a node. `
  const sentences = [pages, ...invitation, `${keys}Ctrl-C stops all.`]
  if (members.some(({ page }) => page !== undefined)) screen.pin({ sentences, picture })
  let warning: string | null = null
  const checkAddress = (): void => {
    const current = gateway?.warning() ?? null
    if (current === warning) return
    warning = current
    say(warning ?? `The room is at ${room} again.`)
    screen.pin({ sentences: warning === null ? sentences : [warning, ...sentences], picture })
  }
  checkAddress()
  const checking = room === null ? undefined : setInterval(checkAddress, ADDRESS_CHECK_MS)
  void startInTurn()

  const why = await stopRequested
  stopping = true
  clearInterval(checking)
  screen.pin(null)
  say(`${why}: stopping all`)
  const inOrder = await Promise.all(nodes.map((node) => node.close()))
  await gateway?.close()
  const hasFailed = inOrder.includes(false)
  if (!hasFailed) say('all stopped')
  await printer.close() // first, because the terminal's mode cannot change while a write waits
  endKeys?.()
  return hasFailed ? 1 : 0
}

function prefixesOf(members: readonly Member[], stdout: NodeJS.WriteStream): readonly string[] {
  const colored = stdout.isTTY && stdout.hasColors()
  const width = Math.max(...members.map(({ name }) => name.length))
  return members.map(({ name }, index) => {
    const prefix = `${name.padEnd(width)} |`
    return colored ? `\x1b[${COLORS[index % COLORS.length]}m${prefix}\x1b[0m` : prefix
  })
}
