import { once } from 'node:events'
import { createServer, type Server } from 'node:net'
import { messageOf } from '../errors.ts'

/** The names that systems and grpc-js give to the error of an address that this machine does not have. */
const ADDRESS_UNAVAILABLE =
  /EADDRNOTAVAIL|ENOTFOUND|EAI_|EAFNOSUPPORT|EINVAL|Name resolution failed/

/** The supervisor looks for these words in the log of a node that could not start. */
export const PORT_IN_USE = 'another process has the port in use; stop it, or choose another port'

/** Resolves when the server listens. Rejects with the error of `cannotListen`. */
export async function listen(server: Server, host: string, port: number): Promise<void> {
  server.listen(port, host)
  try {
    await once(server, 'listening')
  } catch (error) {
    throw cannotListen(host, port, error)
  }
}

/** Rejects with the error of `cannotListen` if no server could listen there now. */
export async function checkPort(host: string, port: number): Promise<void> {
  const probe = createServer((socket) => socket.destroy())
  await listen(probe, host, port)
  await once(probe.close(), 'close')
}

/** An error that tells the operator why a server cannot listen on its port. */
export function cannotListen(host: string, port: number, error: unknown): Error {
  const reason = messageOf(error).replaceAll('\n', ' ')
  const why = ADDRESS_UNAVAILABLE.test(reason)
    ? addressUnavailableText(host, reason)
    : reason.includes('EADDRINUSE')
      ? PORT_IN_USE
      : reason
  return new Error(`cannot listen on ${host}:${port}: ${why}.`, { cause: error })
}

/** Some shells and systems set HOST to the name of the machine, or to that of a compiler. */
export function addressUnavailableText(host: string, reason: string): string {
  return `HOST is ${JSON.stringify(host)}, and this machine has no such address (${reason}); leave HOST empty, or set an address of this machine, such as 127.0.0.1`
}
