import type * as grpc from '@grpc/grpc-js'
import type { PackageDefinition } from '@grpc/proto-loader'
import { ReflectionService } from '@grpc/reflection'
import { encodeFile, fileDescriptors } from './descriptors.ts'

/** The parts of a ServerReflectionRequest that matter here. */
interface Request {
  readonly fileContainingSymbol?: string
  /** The request as the client sent it, if this one differs. */
  readonly asSent?: Request
}

/** The parts of a ServerReflectionResponse that matter here. */
interface Response {
  readonly originalRequest: Request
  readonly listServicesResponse?: { readonly service: readonly { readonly name: string }[] }
}

type Method = grpc.MethodDefinition<Request, Response>
type Handler = grpc.handleBidiStreamingCall<Request, Response>

interface Reflection {
  readonly method: Method
  readonly handler: Handler
}

/**
 * Adds server reflection, v1 and v1alpha, so that clients such as grpcurl need no .proto files. The packages are described
 * at the first call, because that would be a tenth of a start, and most nodes never get one.
 */
export function addReflection(
  server: grpc.Server,
  packages: () => readonly PackageDefinition[],
): void {
  let byPath: ReadonlyMap<string, Reflection> | undefined
  for (const version of ['v1', 'v1alpha']) {
    const path = `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`
    const reflection = (): Reflection => {
      byPath ??= reflectionsOf(packages())
      return byPath.get(path) as Reflection
    }
    server.register(
      path,
      (call: Parameters<Handler>[0]) => reflection().handler(call),
      (response: Response) => reflection().method.responseSerialize(response),
      (bytes) => reflection().method.requestDeserialize(bytes),
      'bidi',
    )
  }
}

function reflectionsOf(packages: readonly PackageDefinition[]): ReadonlyMap<string, Reflection> {
  const byPath = new Map<string, Reflection>()
  const files = fileDescriptors(packages)
  const withoutPackage = new Set(
    files
      .filter((file) => !file.package)
      .flatMap(({ service = [], messageType = [], enumType = [] }) => [
        ...service,
        ...messageType,
        ...enumType,
      ])
      .map(({ name }) => name),
  )
  // The library reads nothing else of a package definition.
  const described = { all: { fileDescriptorProtos: files.map(encodeFile) } }
  new ReflectionService(described as unknown as PackageDefinition).addToServer({
    addService: (definition, implementation) => {
      const method = definition['ServerReflectionInfo'] as Method
      const handler = implementation['ServerReflectionInfo'] as Handler
      byPath.set(method.path, {
        method: withStandardNames(method, withoutPackage),
        handler: withBackpressure(handler),
      })
    },
  })
  return byPath
}

/** The library knows a symbol without a package as `.PictureService`. For clients its name is `PictureService`. */
function withStandardNames(
  method: Method,
  withoutPackage: ReadonlySet<string | undefined>,
): Method {
  return {
    ...method,
    requestDeserialize: (bytes) => {
      const request = method.requestDeserialize(bytes)
      const symbol = request.fileContainingSymbol ?? ''
      if (!withoutPackage.has(symbol.split('.', 1)[0])) return request
      return { ...request, fileContainingSymbol: `.${symbol}`, asSent: request }
    },
    responseSerialize: (response) => {
      const { originalRequest, listServicesResponse: list } = response
      const service = list?.service.map(({ name }) => ({ name: name.replace(/^\./, '') }))
      return method.responseSerialize({
        ...response,
        originalRequest: originalRequest.asSent ?? originalRequest,
        ...(service === undefined ? {} : { listServicesResponse: { service } }),
      })
    },
  }
}

/**
 * Backpressure. The library answers every request at once. The responses to a client that does not read would exhaust
 * memory.
 */
function withBackpressure(handler: Handler): Handler {
  return (call) => {
    handler(call)
    call.on('data', () => {
      if (call.writableNeedDrain) call.pause()
    })
    call.on('drain', () => call.resume())
  }
}
