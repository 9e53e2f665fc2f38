import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { createSecureContext, type SecureContext } from 'node:tls'
import { messageOf } from '../errors.ts'
import { ConfigError } from '../process/config-error.ts'
import type { Logger } from '../process/logger.ts'

/** The variables that name the files; each holds PEM text. */
export interface TlsFiles {
  readonly TLS_CERT: string
  readonly TLS_KEY: string
  readonly TLS_CA: string
}

/** What the files hold, as Node's TLS takes it. */
export interface TlsContents {
  readonly cert: Buffer
  readonly key: Buffer
  readonly ca: Buffer
}

const RELOAD_INTERVAL_MS = 2000
const DAY_MS = 86_400_000
const WARN_DAYS = 30

/**
 * The certificate of this process, its key, and the certificate authority (CA) that it trusts. They are read again when
 * the files change. If the new files do not fit together, the earlier ones stay in use.
 */
export class Certificates {
  readonly #files: TlsFiles
  readonly #listeners: ((contents: TlsContents) => void)[] = []
  #contents: TlsContents
  #own: X509Certificate
  /** The name of every other node that has shown its certificate, and when that certificate expires. */
  readonly #seen = new Map<string, number>()
  /** For connections to other nodes. It stays the same object, so that open channels also use new files. */
  readonly context: SecureContext

  /** Throws ConfigError. */
  constructor(files: TlsFiles) {
    this.#files = files
    this.#contents = readAll(files)
    this.#own = new X509Certificate(this.#contents.cert)
    this.context = createSecureContext(this.#contents)
  }

  get contents(): TlsContents {
    return this.#contents
  }

  /** In milliseconds of `Date.now()`. */
  get expiresAt(): number {
    return Date.parse(this.#own.validTo)
  }

  /** Remembers when the certificate of another node expires. */
  seen(node: string, expiresAt: number): void {
    this.#seen.set(node, expiresAt)
  }

  /** The name of each node whose certificate is known, and when it expires, in milliseconds of `Date.now()`. */
  expiries(): ReadonlyMap<string, number> {
    const { CN: self } = this.#own.toLegacyObject().subject
    return new Map([...this.#seen, [String(self), this.expiresAt]])
  }

  /** Whether the certificate of this process has this host name or address. */
  has(host: string): boolean {
    const found = isIP(host) === 0 ? this.#own.checkHost(host) : this.#own.checkIP(host)
    return found !== undefined
  }

  /** Why every other node refuses this certificate now. Null if nothing is wrong with it. */
  get problem(): string | null {
    const { TLS_CERT } = this.#files
    const { validFrom, validTo } = this.#own
    const clock = `the clock of this machine says ${new Date().toISOString()}`
    if (this.expiresAt < Date.now()) return `${TLS_CERT} has expired on ${validTo}; ${clock}`
    if (Date.parse(validFrom) > Date.now()) {
      return `${TLS_CERT} is valid from ${validFrom} on, but ${clock}`
    }
    return null
  }

  /** Calls `listener` whenever there are new files. */
  onChange(listener: (contents: TlsContents) => void): void {
    this.#listeners.push(listener)
  }

  /** Polls for new files from now on, and warns before the certificate expires. Returns a function that ends this. */
  watch(log: Logger): () => void {
    let refused = ''
    let warnedAt = Number.NEGATIVE_INFINITY
    const poll = () => {
      try {
        if (this.#reload()) {
          log.info(`new certificates are in use; they expire on ${this.#own.validTo}`)
          warnedAt = Number.NEGATIVE_INFINITY
        }
        refused = ''
      } catch (error) {
        const reason = messageOf(error)
        if (reason !== refused) log.error(`the earlier certificates stay in use: ${reason}`)
        refused = reason
      }
      if (performance.now() - warnedAt < DAY_MS) return
      const left = Math.floor((this.expiresAt - Date.now()) / DAY_MS)
      if (this.problem !== null) log.error(`others refuse this process: ${this.problem}`)
      else if (left < WARN_DAYS) {
        log.warn(`${this.#files.TLS_CERT} expires in ${left} days, on ${this.#own.validTo}`)
      } else return
      warnedAt = performance.now()
    }
    poll()
    const timer = setInterval(poll, RELOAD_INTERVAL_MS).unref()
    return () => clearInterval(timer)
  }

  /** Reads the files again. Returns whether they have changed. Throws ConfigError if they cannot be used. */
  #reload(): boolean {
    const fresh = readAll(this.#files)
    const { cert, key, ca } = this.#contents
    if (fresh.cert.equals(cert) && fresh.key.equals(key) && fresh.ca.equals(ca)) return false
    this.context.context = createSecureContext(fresh).context
    this.#own = new X509Certificate(fresh.cert)
    this.#contents = fresh
    for (const listener of this.#listeners) listener(fresh)
    return true
  }
}

function readAll(files: TlsFiles): TlsContents {
  const cert = read(files, 'TLS_CERT', 'a file with a certificate', (pem) => {
    new X509Certificate(pem)
  })
  const ca = read(files, 'TLS_CA', 'a file with the certificate of the authority', (pem) => {
    new X509Certificate(pem)
  })
  const key = read(files, 'TLS_KEY', 'a file with the private key of TLS_CERT', (pem) => {
    createSecureContext({ cert, key: pem })
  })
  return { cert, key, ca }
}

function read(
  files: TlsFiles,
  name: keyof TlsFiles,
  allowed: string,
  check: (pem: Buffer) => void,
): Buffer {
  try {
    const pem = readFileSync(files[name])
    check(pem)
    return pem
  } catch (error) {
    const found = JSON.stringify(files[name])
    throw new ConfigError([`${name} is ${found}: allowed is ${allowed} (${messageOf(error)}).`])
  }
}
