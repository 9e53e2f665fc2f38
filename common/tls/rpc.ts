import { isIP } from 'node:net'
import { checkServerIdentity, type Server } from 'node:tls'
import * as grpc from '@grpc/grpc-js'
import { http2ServersOf } from '../private-fields.ts'
import type { Logger } from '../process/logger.ts'
import { RateLimiter } from '../rate-limiter.ts'
import type { Certificates } from './certificates.ts'
import { ownCertificates } from './own.ts'
import { explainTlsError, logRefusals } from './refusals.ts'

/** The timeout of the TLS handshake. */
const HANDSHAKE_TIMEOUT_MS = 5000
const LOG_INTERVAL_MS = 60_000

/** What a channel to a node needs. */
export interface ChannelSecurity {
  readonly credentials: grpc.ChannelCredentials
  readonly options: grpc.ChannelOptions
  readonly interceptors: readonly grpc.Interceptor[]
}

/** `name`: the host name, address or name of a node that the certificate of the other end must have. */
export function channelSecurity(
  name: string,
  log: Logger,
  own: Certificates | null = ownCertificates(),
): ChannelSecurity {
  if (own === null) {
    return { credentials: grpc.credentials.createInsecure(), options: {}, interceptors: [] }
  }
  return {
    credentials: grpc.credentials.createFromSecureContext(own.context, {
      checkServerIdentity: (_host, certificate) => {
        const wrong = checkServerIdentity(name, certificate)
        if (wrong === undefined) own.seen(name, Date.parse(certificate.valid_to))
        return wrong
      },
    }),
    // TLS also sends this name to the server. It must not be an IP address.
    options: { 'grpc.ssl_target_name_override': isIP(name) === 0 ? name : 'localhost' },
    interceptors: [explainTlsErrors(name, own, log)],
  }
}

/** If a call fails because of a certificate, this adds the reason to its error, and logs it. */
function explainTlsErrors(name: string, own: Certificates, log: Logger): grpc.Interceptor {
  const limit = new RateLimiter(1, LOG_INTERVAL_MS)
  return (options, nextCall) =>
    new grpc.InterceptingCall(nextCall(options), {
      start(metadata, _listener, next) {
        next(metadata, {
          onReceiveStatus(status, pass) {
            const why =
              status.code === grpc.status.UNAVAILABLE ? failureReason(status.details, own) : null
            if (why === null) return pass(status)
            if (limit.allows(performance.now())) log.warn(`no connection to ${name}: ${why}`)
            pass({ ...status, details: `${status.details.trimEnd()} · ${name}: ${why}` })
          },
        })
      },
    })
}

/** A server that refuses a certificate ends the connection without saying why, so this also looks for reasons here. */
function failureReason(details: string, own: Certificates): string | null {
  const explanation = explainTlsError(details)
  if (explanation !== null || !/Failed to connect|ECONNRESET/.test(details)) return explanation
  return (
    own.problem ??
    'it accepted the connection and ended it; if this happens again, its log says why'
  )
}

/** Mutual TLS: accepts only callers with a certificate signed by the CA. */
class MutualTls extends grpc.ServerCredentials {
  constructor(own: Certificates) {
    const options = {
      requestCert: true,
      rejectUnauthorized: true,
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    }
    super(options, own.contents)
    own.onChange((contents) => this.updateSecureContextOptions(contents))
  }

  override _equals(other: grpc.ServerCredentials): boolean {
    return this === other
  }
}

export function serverCredentials(own: Certificates | null): grpc.ServerCredentials {
  return own === null ? grpc.ServerCredentials.createInsecure() : new MutualTls(own)
}

/** Logs which callers a gRPC server with TLS refuses. Call it when the server listens. */
export function logRefusedCallers(server: grpc.Server, log: Logger): void {
  for (const each of http2ServersOf<Server>(server)) logRefusals(each, log)
}
