// Runs in a network namespace. It opens the connections that its parent asks for, and hands them over.
import { connect, type TcpNetConnectOpts } from 'node:net'

process.on('message', (options: TcpNetConnectOpts) => {
  // If it were read here, the first bytes of an answer could get lost while it is handed over.
  const socket = connect(options).pause()
  socket.once('connect', () => process.send?.('connected', socket))
  socket.on('error', ({ message }) => process.send?.(message))
})
process.send?.('ready')
