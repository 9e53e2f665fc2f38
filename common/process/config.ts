import * as z from 'zod'
import { ConfigError } from './config-error.ts'

/** The values of these variables are never shown, because errors end up in logs. */
const SECRET = /TOKEN|SECRET|PASSWORD/

/** Reads the variables that `shape` names. Throws ConfigError naming every one that is wrong. */
export function readConfig<S extends z.ZodRawShape>(
  environment: Readonly<Record<string, string | undefined>>,
  schema: S,
): z.output<z.ZodObject<S>> {
  const given = Object.fromEntries(
    Object.keys(schema).map((name) => [
      name,
      environment[name] === '' ? undefined : environment[name],
    ]),
  )
  // Without certificates, whoever reaches a node can use it.
  const isProtected = given['TLS_CERT'] !== undefined || /^true$/i.test(given['LOCAL_PORTS'] ?? '')
  const HOST = given['HOST'] ?? (isProtected ? '0.0.0.0' : '127.0.0.1')
  const result = z.object(schema).safeParse({ ...given, HOST })
  if (result.success) return result.data
  throw new ConfigError(
    result.error.issues.map((issue) => {
      const name = String(issue.path[0])
      const value = given[name]
      const shown = SECRET.test(name) ? 'not allowed' : JSON.stringify(value)
      const found = value === undefined ? 'is not set' : `is ${shown}`
      return `${name} ${found}: ${issue.message}.`
    }),
  )
}

/** A whole number within bounds. */
export function integer(min: number, max: number, defaultValue?: number) {
  const allowed = `allowed is a whole number from ${min} to ${max}`
  const parsed = z
    .string(allowed)
    .regex(/^\d{1,15}$/, allowed)
    .transform(Number)
    .refine((value) => value >= min && value <= max, allowed)
  return defaultValue === undefined ? parsed : parsed.default(defaultValue)
}

/** A TCP port. */
export const port = (defaultValue?: number) => integer(1, 65535, defaultValue)

const NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/
const NAME_ALLOWED = 'letters, digits, ".", "_" and "-", at most 63, for example grpc-node1'

/** The name of a node. */
export function nodeName(defaultValue?: string) {
  const parsed = z.string(`allowed are ${NAME_ALLOWED}`).regex(NAME, `allowed are ${NAME_ALLOWED}`)
  return defaultValue === undefined ? parsed : parsed.default(defaultValue)
}

/** The path of a directory. The process creates it if it does not exist. */
export const directory = () => {
  const allowed = 'allowed is the path of a directory this process may write to'
  return z
    .string(allowed)
    .min(1, allowed)
    .refine((path) => !path.includes('\0'), allowed)
}

/** One of a few words in lower case. In the variable their case is ignored. */
export const oneOf = <const W extends readonly [string, ...string[]]>(
  words: W,
  defaultValue: NoInfer<W[number]>,
) =>
  z
    .string()
    .toLowerCase()
    .pipe(z.enum(words, `allowed is one of ${words.join(', ')}`))
    .default(defaultValue as never)

/** An address a server binds to. `readConfig` has its default. */
export const bindAddress = () => {
  const allowed = 'allowed is an IP address or host name, for example 0.0.0.0 or 127.0.0.1'
  return z.string(allowed).regex(/^[0-9A-Za-z.:_-]{1,253}$/, allowed)
}

/** The address of another node. */
export interface NamedAddress {
  readonly name: string
  /** `host:port`, as gRPC takes it. */
  readonly address: string
}

/** A protocol message can name at most this many nodes. */
const MAX_ADDRESSES = 64

/** A list `name=host:port,name=host:port`, each name once. An error shows the example. */
export function namedAddresses(example = 'grpc-node1=host:50051,grpc-node2=host:50051') {
  const allowed = `allowed is a list like ${example}, each name once, at most 64`
  return z.string(allowed).transform((text, context): readonly NamedAddress[] => {
    const list = splitList(text).map(namedAddress)
    const named = list.filter((entry) => entry !== null)
    const distinct = new Set(named.map(({ name }) => name)).size
    if (named.length < list.length || distinct < named.length || distinct > MAX_ADDRESSES) {
      context.addIssue({ code: 'custom', message: allowed })
    }
    return named
  })
}

/** The parts of a list. It may end with a comma. */
const splitList = (text: string): readonly string[] => text.replace(/,\s*$/, '').split(',')

function namedAddress(text: string): NamedAddress | null {
  const match = /^\s*([^=\s]+)=(\[[0-9A-Fa-f:.]+\]|[0-9A-Za-z._-]+):(\d{1,5})\s*$/.exec(text)
  const [, name, host, portText] = match ?? []
  if (name === undefined || !NAME.test(name) || host === undefined) return null
  const portNumber = Number(portText)
  return portNumber >= 1 && portNumber <= 65535 ? { name, address: `${host}:${portNumber}` } : null
}

/** The address at which a browser finds the page of another node. */
export interface NamedUrl {
  readonly name: string
  readonly url: string
}

const URL_ALLOWED = 'an http or https address like http://localhost:18080/'

/** The address of a page; `undefined` where it is not set. */
export const pageUrl = () =>
  z
    .string()
    .refine((text) => urlOf(text) !== null, `allowed is ${URL_ALLOWED}`)
    .transform((text) => urlOf(text) ?? text)
    .optional()

/** A list `name=http://host:port/,…`, each name once; may be empty. */
export function namedUrls() {
  const allowed = 'allowed is a list like 1=http://localhost:18081/, each name once'
  return z
    .string()
    .default('')
    .transform((text, context): readonly NamedUrl[] => {
      const list = text === '' ? [] : splitList(text).map(namedUrl)
      const named = list.filter((entry) => entry !== null)
      const distinct = new Set(named.map(({ name }) => name)).size
      if (distinct < list.length || distinct > MAX_ADDRESSES) {
        context.addIssue({ code: 'custom', message: allowed })
      }
      return named
    })
}

function namedUrl(text: string): NamedUrl | null {
  const [, name = '', address = ''] = /^\s*([^=\s]+)=(\S+)\s*$/.exec(text) ?? []
  const url = urlOf(address)
  return NAME.test(name) && url !== null ? { name, url } : null
}

/** The normal form of a web address. Null if it is not one, or contains a password. Pages make links of these. */
function urlOf(text: string): string | null {
  if (!URL.canParse(text)) return null
  const { protocol, username, password, href } = new URL(text)
  const isWeb = protocol === 'http:' || protocol === 'https:'
  return isWeb && username === '' && password === '' ? href : null
}

/** A file that is read at the start; `undefined` where none is named. */
const file = () => z.string().optional()

/** A secret that callers must send. */
export const token = () =>
  z
    .string()
    .regex(/^[\x21-\x7e]{8,256}$/, 'allowed are 8 to 256 visible ASCII characters without spaces')
    .optional()

/** The variables that every process reads. */
export const commonSchema = {
  HOST: bindAddress(),
  LOG_LEVEL: oneOf(['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'], 'info'),
  LOG_FORMAT: oneOf(['pretty', 'json'], 'pretty'),
  /** If all three are set, every connection uses TLS. The code is in the folder `tls`. */
  TLS_CERT: file(),
  TLS_KEY: file(),
  TLS_CA: file(),
  /** The liveness file: written every five seconds while the node is live, for the health check of the image. */
  ALIVE_FILE: file(),
  /**
   * Whether the pages have buttons that inject faults into this node. Only for nodes whose ports no other machine can
   * reach.
   */
  FAULTS: oneOf(['true', 'false'], 'false'),
  /** Where `npm start` accepts commands for its nodes, and the secret that it asks for. */
  CONTROL_URL: pageUrl(),
  CONTROL_SECRET: z
    .string()
    .regex(/^[0-9a-f]{64}$/, 'allowed is what npm start sets')
    .optional(),
  /** The command that starts a node of this `npm start`, without the node's name. The pages show it. */
  CONTROL_START: z.string().optional(),
  /** The name of the recording that this process writes (see recording/recorder.ts). Another name begins a new one, and `off` none. */
  RECORD: z
    .string()
    .regex(NAME, 'allowed are letters, digits, ".", "_" and "-", at most 63, for example lecture-1')
    .transform((name) => (/^(false|0|off|no)$/i.test(name) ? undefined : name))
    .optional(),
  /** A recording ends when it has this size. */
  RECORD_MAX_BYTES: integer(1024 * 1024, 64 * 1024 ** 3, 256 * 1024 * 1024),
  /** `true`: the process may listen beyond loopback without certificates, because only trusted machines can reach its ports, as in a container. */
  LOCAL_PORTS: oneOf(['true', 'false'], 'false'),
}
