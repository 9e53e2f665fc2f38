import { X509Certificate } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The certificates that the subcommand `certificates` has made. */
export interface TlsSetup {
  /** The environment variables with which a process uses the certificate of this name. */
  env(name: string): Readonly<Record<string, string>>
  /** Whether clients and browsers accept nodes that listen at this IP address. */
  isFor(host: string): boolean
}

/** null: there are no certificates in this folder. */
export function readTlsSetup(folder: string): TlsSetup | null {
  if (!existsSync(join(folder, 'ca.pem'))) return null
  const token = /^API_TOKEN=(.+)$/m.exec(readFileSync(join(folder, 'token.env'), 'utf8'))?.[1] ?? ''
  return {
    env: (name) => ({
      TLS_CERT: join(folder, `${name}.pem`),
      TLS_KEY: join(folder, `${name}.pem`),
      TLS_CA: join(folder, 'ca.pem'),
      API_TOKEN: token,
    }),
    isFor: (host) => {
      if (['127.0.0.1', '0.0.0.0', '::'].includes(host)) return true
      const file = join(folder, 'raft-node1.pem')
      return (
        !existsSync(file) || new X509Certificate(readFileSync(file)).checkIP(host) !== undefined
      )
    },
  }
}
