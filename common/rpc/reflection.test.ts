import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import * as grpc from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import { protoPath as healthProto } from 'grpc-health-check'
import descriptor, { type IFileDescriptorProto } from 'protobufjs/ext/descriptor.js'
import { loadService } from './proto.ts'
import { addReflection } from './reflection.ts'

interface Answer {
  readonly originalRequest: object
  readonly listServicesResponse?: { service: { name: string }[] }
  readonly fileDescriptorResponse?: { fileDescriptorProto: Buffer[] }
  readonly errorResponse?: { errorCode: number }
}

const SERVICES = {
  'picture.proto': 'PictureService',
  'admin.proto': 'admin.AdminService',
  'coordinator.proto': 'coordinator.DecisionService',
  'faults.proto': 'faults.FaultService',
  'queue.proto': 'queue.QueueService',
  'raft.proto': 'raft.RaftService',
  'recording.proto': 'recording.RecordingService',
}
const ALL = [...Object.values(SERVICES), 'grpc.health.v1.Health']

/** How many requests the server has taken from all calls. */
let taken = 0
const counting: grpc.ServerInterceptor = (_method, call) =>
  new grpc.ServerInterceptingCall(call, {
    start: (next) =>
      next({
        onReceiveMessage: (message, pass) => {
          taken += 1
          pass(message)
        },
      }),
  })
const server = new grpc.Server({ interceptors: [counting] })
addReflection(server, () => [
  loadSync(healthProto),
  ...Object.entries(SERVICES).map(([file, name]) => loadService(file, name).packageDefinition),
])
const port = await new Promise<number>((resolve, reject) =>
  server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (error, at) =>
    error === null ? resolve(at) : reject(error),
  ),
)
const client = new grpc.Client(`127.0.0.1:${port}`, grpc.credentials.createInsecure(), {
  'grpc.enable_http_proxy': 0,
})
after(() => {
  client.close()
  server.forceShutdown()
})

function open(version: string): grpc.ClientDuplexStream<object, Answer> {
  const library = dirname(createRequire(import.meta.url).resolve('@grpc/reflection'))
  const loaded = loadSync(join(library, `../proto/grpc/reflection/${version}/reflection.proto`))
  const service = loaded[`grpc.reflection.${version}.ServerReflection`] as grpc.ServiceDefinition
  const method = service['ServerReflectionInfo'] as grpc.MethodDefinition<object, Answer>
  return client.makeBidiStreamRequest(
    method.path,
    method.requestSerialize,
    method.responseDeserialize,
  )
}

async function ask(request: object, version = 'v1'): Promise<Answer> {
  const call = open(version)
  call.end(request)
  const [answer] = await call.toArray()
  return answer
}

async function fileOf(symbol: string, version = 'v1'): Promise<IFileDescriptorProto> {
  const answer = await ask({ fileContainingSymbol: symbol }, version)
  assert.deepEqual(answer.originalRequest, { fileContainingSymbol: symbol })
  const [bytes] = answer.fileDescriptorResponse?.fileDescriptorProto ?? []
  assert.ok(bytes !== undefined, `${symbol} is known`)
  return descriptor.FileDescriptorProto.decode(bytes) as IFileDescriptorProto
}

for (const version of ['v1', 'v1alpha']) {
  test(`gRPC reflection ${version} lists every service and finds it by its full name`, async () => {
    const { listServicesResponse } = await ask({ listServices: '*' }, version)
    assert.deepEqual(listServicesResponse?.service.map(({ name }) => name).sort(), ALL.toSorted())
    for (const symbol of [...ALL, 'PictureService.List', 'ListResponse', 'Operation']) {
      await fileOf(symbol, version)
    }
    await fileOf('.PictureService', version)
    for (const symbol of ['Nothing', 'PictureService.Nothing', '']) {
      const { errorResponse } = await ask({ fileContainingSymbol: symbol }, version)
      assert.equal(errorResponse?.errorCode, grpc.status.NOT_FOUND)
    }
  })
}

test('gRPC reflection: the generated entry type of a map field is named as protoc names it, such as PicturesEntry', async () => {
  const maps = [
    ['ListResponse', 'PicturesEntry', '.PictureMetadata'],
    ['grpc.health.v1.HealthListResponse', 'StatusesEntry', '.grpc.health.v1.HealthCheckResponse'],
  ] as const
  for (const [symbol, entry, value] of maps) {
    const { messageType } = await fileOf(symbol)
    const message = messageType?.find(({ name }) => name === symbol.split('.').at(-1))
    assert.equal(message?.field?.[0]?.typeName, `.${symbol}.${entry}`)
    assert.equal(message?.nestedType?.[0]?.name, entry)
    assert.equal(message?.nestedType?.[0]?.field?.[1]?.typeName, value)
  }
})

test('gRPC reflection: every field has its snake_case name and a camelCase JSON name, and type references are fully qualified', async () => {
  for (const service of ALL) {
    const { messageType = [] } = await fileOf(service)
    for (const { name = '', jsonName, typeName } of messageType.flatMap((m) => m.field ?? [])) {
      assert.match(name, /^[a-z0-9_]+$/)
      assert.equal(
        jsonName,
        name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase()),
      )
      assert.match(typeName ?? '', /^(\.|$)/)
    }
  }
})

test('gRPC reflection applies backpressure: the server stops reading a client’s requests until the client reads the responses', async () => {
  const requests = 2000
  const before = taken
  const call = open('v1')
  for (let sent = 0; sent < requests; sent += 1) {
    call.write({ fileContainingSymbol: 'PictureService' })
  }
  call.end()
  await once(call, 'readable') // before its first read, grpc-js takes in all that comes
  for (let seen = -1; seen !== taken; await sleep(500)) seen = taken
  assert.ok(taken - before < requests / 2, `${taken - before} requests were taken`)
  assert.equal((await call.toArray()).length, requests)
})
