import { connect } from 'node:tls'
import { errnoOf } from '../../common/disk/storage-errors.ts'
import { type InventoryNode, isLocal } from '../../common/operator/maintenance.ts'

const HANDSHAKE_MS = 2000

/** The local nodes that use TLS although their settings now say no, or the reverse. A node reads those at its start. */
export async function startedOtherwise(
  nodes: readonly InventoryNode[],
): Promise<readonly string[]> {
  const asked = nodes.filter(isLocal).filter(({ hasProcess }) => hasProcess !== false)
  const answers = await Promise.all(asked.map(({ grpc }) => usesTls(grpc)))
  return asked.filter(({ env }, at) => answers[at] === !env['TLS_CERT']).map(({ name }) => name)
}

/** Null: it does not say. Nothing is sent but the handshake, so it does not matter who answers. */
function usesTls(address: string): Promise<boolean | null> {
  const { hostname, port } = new URL(`tcp://${address}`)
  const host = hostname.replace(/^\[|\]$/g, '')
  return new Promise((resolve) => {
    const options = { host, port: Number(port), timeout: HANDSHAKE_MS, ALPNProtocols: ['h2'] }
    const socket = connect({ ...options, rejectUnauthorized: false })
    const end = (answer: boolean | null) => {
      socket.destroy()
      resolve(answer)
    }
    socket.on('secureConnect', () => end(true)).on('timeout', () => end(null))
    socket.on('error', (error) =>
      end(/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/.test(errnoOf(error)) ? false : null),
    )
  })
}
