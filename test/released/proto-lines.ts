import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import protobuf from 'protobufjs'

/** One line for each field, enum value and method of the `.proto` files in a folder, with all that a program relies on. */
export function protoLines(folder: string): string[] {
  const files = readdirSync(folder).filter((name) => name.endsWith('.proto'))
  // Each file has a root of its own, because two of them have messages of the same name.
  return files.flatMap((file) => {
    const root = new protobuf.Root().loadSync(join(folder, file), { keepCase: true }).resolveAll()
    return linesOf(root, (each) => each.filename?.endsWith(file) === true)
  })
}

function linesOf(
  parent: protobuf.NamespaceBase,
  isOwn: (each: protobuf.ReflectionObject) => boolean,
): string[] {
  return parent.nestedArray.flatMap((each) => [
    ...(isOwn(each) ? membersOf(each).map((line) => `${nameOf(each)}.${line}`) : []),
    ...(each instanceof protobuf.Namespace ? linesOf(each, isOwn) : []),
  ])
}

function membersOf(each: protobuf.ReflectionObject): string[] {
  if (each instanceof protobuf.Type) return each.fieldsArray.map(fieldLine)
  if (each instanceof protobuf.Service) return each.methodsArray.map(methodLine)
  if (!(each instanceof protobuf.Enum)) return []
  return Object.entries(each.values).map(([name, value]) => `${name} = ${value}`)
}

function fieldLine(field: protobuf.Field): string {
  const { name, id, repeated, partOf, resolvedType, options } = field
  const type = resolvedType === null ? field.type : nameOf(resolvedType)
  const whole = field instanceof protobuf.MapField ? `map<${field.keyType}, ${type}>` : type
  const json = options?.['json_name'] === undefined ? '' : ` as ${options['json_name']}`
  return `${name} = ${id}: ${repeated ? 'repeated ' : ''}${whole}${partOf ? ` in ${partOf.name}` : ''}${json}`
}

function methodLine(method: protobuf.Method): string {
  const side = (isStream: boolean | undefined, type: protobuf.Type | null): string =>
    `${isStream ? 'stream ' : ''}${nameOf(type)}`
  const request = side(method.requestStream, method.resolvedRequestType)
  return `${method.name}(${request}): ${side(method.responseStream, method.resolvedResponseType)}`
}

function nameOf(each: protobuf.ReflectionObject | null): string {
  return each?.fullName.slice(1) ?? ''
}
