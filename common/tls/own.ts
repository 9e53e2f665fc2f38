import { ConfigError } from '../process/config-error.ts'
import { Certificates, type TlsFiles } from './certificates.ts'

let own: Certificates | null = null

/**
 * If the three files are named, every connection of this process uses TLS from now on. The certificates are kept in
 * this module and not passed from function to function, so that no connection can be forgotten. A node that shares its
 * process passes its own to `startServer` and `createClient`. Throws ConfigError.
 */
export function configureTls(
  config: { readonly [N in keyof TlsFiles]?: string | undefined },
): void {
  const { TLS_CERT, TLS_KEY, TLS_CA } = config
  if (TLS_CERT && TLS_KEY && TLS_CA) {
    own = new Certificates({ TLS_CERT, TLS_KEY, TLS_CA })
    return
  }
  const files = Object.entries({ TLS_CERT, TLS_KEY, TLS_CA })
  const missing = files.filter(([, file]) => !file)
  if (missing.length === files.length) return
  throw new ConfigError(
    missing.map(([name]) => `${name} is not set: TLS_CERT, TLS_KEY and TLS_CA go together.`),
  )
}

/** null: this process does not use TLS. */
export function ownCertificates(): Certificates | null {
  return own
}
