// Runs in a network namespace. It opens the connections that its parent asks for, and hands them over.
import { connect, type TcpNetConnectOpts } from 'node:net'

process.on('message', ({ id, ...options }: TcpNetConnectOpts & { readonly id: number }) => {
  // If it were read here, the first bytes of an answer could get lost while it is handed over.
  const socket = connect(options).pause()
  socket.once('connect', () => process.send?.({ id }, socket))
  socket.on('error', ({ message }) => process.send?.({ id, error: message }))
})
process.send?.({ id: 0 })
