// The server is a process of its own, so that it goes on sending while its client cancels.
import * as grpc from '@grpc/grpc-js'
import { AdmissionControl, installAdmissionControl } from '../admission-control.ts'
import { widenWindow } from '../flow-control.ts'
import { CHUNK, CONNECTION_WINDOW_BYTES, transfers } from './transfers.ts'

type Duplex = grpc.ServerDuplexStream<Buffer, Buffer>

const { ADDRESS = '', SHEDS } = process.env
const server = new grpc.Server()
server.addService(transfers.definition, {
  Peer: (call: Duplex) => call.on('data', () => call.write(Buffer.from(call.getPeer()))),
  Download: (call: grpc.ServerWritableStream<Buffer, Buffer>) => {
    for (let left = call.request.readUInt8(); left > 0; left -= 1) call.write(CHUNK)
    call.end()
  },
  Upload: (call: Duplex) => {
    widenWindow(call, CONNECTION_WINDOW_BYTES, CHUNK.length)
    call.once('data', () => call.emit('error', { code: grpc.status.INVALID_ARGUMENT }))
  },
})
server.bindAsync(ADDRESS, grpc.ServerCredentials.createInsecure(), () => {
  const admission = new AdmissionControl(SHEDS ? { bytes: 40_000 } : {})
  installAdmissionControl(server, [transfers.definition], admission)
  console.log('listens')
})
