import type { LookupAddress } from 'node:dns'
import { lookup, Resolver } from 'node:dns/promises'
import { readFile } from 'node:fs/promises'

// The system resolves only two names at a time for Node.js, and by default waits ten seconds for each. So the names of
// dead nodes would hold up the others. Therefore a lookup gets one second. If that is too short, the name server is
// asked again in a way that holds up nothing, and the next lookup takes that answer.

const PATIENT = { timeout: 5000, tries: 2 }

interface Name {
  /** Both are null unless they are under way. */
  lookup: Promise<LookupAddress[]> | null
  query: Promise<void> | null
  /** The answer to the last query. */
  late: string[]
  hasFailed: boolean
}

const names = new Map<string, Name>()
let isLimited = false

/** Every program that calls nodes calls this first. The library does not: the process is not its own. */
export function limitNameLookups(environment: NodeJS.ProcessEnv): void {
  environment['RES_OPTIONS'] ??= 'timeout:1 attempts:1'
  isLimited = true
}

/** Whether the last lookup of this name has failed. */
export function isUnresolved(host: string): boolean {
  return names.get(host)?.hasFailed === true
}

/** The addresses of `host`. Callers share a lookup that is under way. `onFailure` gets the first error of a series. */
export async function resolveName(
  host: string,
  onFailure: (code: string) => void,
): Promise<string[]> {
  const name = names.get(host) ?? { lookup: null, query: null, late: [], hasFailed: false }
  names.set(host, name)
  name.lookup ??= lookup(host, { all: true })
  const found = await name.lookup.catch(({ code }: NodeJS.ErrnoException) => String(code))
  name.lookup = null
  if (found === 'EAI_AGAIN' && isLimited) {
    name.query ??= askNameServer(host).then(
      (late) => void Object.assign(name, { late, query: null }),
    )
  } else name.late = []
  const addresses = typeof found === 'string' ? name.late : found.map(({ address }) => address)
  if (addresses.length === 0 && !name.hasFailed) onFailure(String(found))
  name.hasFailed = addresses.length === 0
  if (name.hasFailed) throw new Error(`${host}: ${found}`)
  return addresses
}

/** Takes no thread. `Resolver` knows no search domains, so they are tried here, in the order of resolv.conf(5). */
async function askNameServer(host: string): Promise<string[]> {
  const conf = await readFile('/etc/resolv.conf', 'utf8').catch(() => '')
  const domains = /^(?:search|domain)\s(.*)/m.exec(conf)?.[1]?.match(/\S+/g) ?? []
  const searched = domains.map((domain) => `${host}.${domain}`)
  const isFirst = host.split('.').length > Number(/ndots:(\d+)/.exec(conf)?.[1] ?? 1)
  const resolver = new Resolver(PATIENT)
  const answers = (isFirst ? [host, ...searched] : [...searched, host])
    .flatMap((name) => [resolver.resolve4(name), resolver.resolve6(name)])
    .map((answer) => answer.catch(() => []))
  for await (const addresses of answers) if (addresses.length > 0) return addresses
  return []
}
