import type { MessageTypeDefinition, PackageDefinition } from '@grpc/proto-loader'
import { CodedError } from '../../../common/errors.ts'

/** A message as proto-loader makes it: with every field, and names in camelCase. */
type Message = Readonly<Record<string, unknown>>

/** How values of one type are read and written as proto3 JSON. */
interface FieldKind {
  /** The default value, for a field that is missing. */
  readonly none: unknown
  /** Throws CodedError INVALID_ARGUMENT, which names the field. */
  read(value: unknown, name: string): unknown
  write(value: unknown): unknown
}

/** The types of fields that are supported, except messages. */
const SCALARS: Readonly<Record<string, FieldKind>> = {
  TYPE_STRING: {
    none: '',
    read: (value, name) =>
      typeof value === 'string' ? value : refuseField(name, 'must be a string'),
    write: (value) => value,
  },
  TYPE_BOOL: {
    none: false,
    read: (value, name) =>
      typeof value === 'boolean' ? value : refuseField(name, 'must be true or false'),
    write: (value) => value,
  },
  TYPE_INT32: {
    none: 0,
    read: (value, name) => integer(value, name, -(2 ** 31), 2 ** 31 - 1),
    write: (value) => value,
  },
  // Numbers that JavaScript cannot represent exactly are refused. Our nodes never send any.
  TYPE_INT64: {
    none: 0,
    read: (value, name) => integer(value, name, Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
    write: (value) => String(value),
  },
}

interface Field {
  /** Its name in camelCase. */
  readonly name: string
  /** Its name in the proto. */
  readonly protoName: string
  readonly isList: boolean
  readonly kind: FieldKind
}

/** The parts that are needed here of a message type, as proto-loader describes it. */
interface Descriptor {
  readonly field: readonly {
    /** As in the proto. */
    name: string
    /** In camelCase. '' if that is the same. */
    jsonName: string
    type: string
    typeName: string
    label: string
  }[]
}

/** The type of a request or response, from the definition of a method. */
export type MessageType = Pick<MessageTypeDefinition<object, object>, 'type'>

/**
 * Reads and writes the messages of one type as proto3 JSON. It writes every field, with the names of the proto. It also reads
 * names in camelCase, and refuses unknown fields. The constructor throws if a field has a type that is not supported here.
 * A message must not contain messages of its own type.
 */
export class ProtoJson {
  readonly #fields: readonly Field[]
  readonly #byName: ReadonlyMap<string, Field>

  /** `siblings` has the types of the fields that are messages themselves. */
  constructor({ type }: MessageType, siblings: PackageDefinition) {
    this.#fields = (type as unknown as Descriptor).field.map((field) => ({
      name: field.jsonName || field.name,
      protoName: field.name,
      isList: field.label === 'LABEL_REPEATED',
      kind:
        field.type === 'TYPE_MESSAGE'
          ? nested(field.typeName, siblings)
          : scalar(field.type, field.name),
    }))
    this.#byName = new Map(
      this.#fields.flatMap((field) => [
        [field.name, field],
        [field.protoName, field],
      ]),
    )
  }

  has(name: string): boolean {
    return this.#byName.has(name)
  }

  /** Throws CodedError INVALID_ARGUMENT. */
  read(json: unknown): Message {
    if (typeof json !== 'object' || json === null || Array.isArray(json)) {
      throw new CodedError('INVALID_ARGUMENT', 'the body must be an object')
    }
    const given = new Map<Field, unknown>()
    for (const [name, value] of Object.entries(json)) {
      const field = this.#byName.get(name)
      if (field === undefined) {
        const known = this.#fields.map(({ protoName }) => protoName).join(', ') || 'none'
        const shown = JSON.stringify(name.slice(0, 64))
        throw new CodedError('INVALID_ARGUMENT', `there is no field ${shown}; there are ${known}`)
      }
      if (given.has(field)) refuseField(field.protoName, 'must be given once')
      given.set(field, value)
    }
    return Object.fromEntries(
      this.#fields.map((field) => {
        const { name, protoName, isList, kind } = field
        const value = given.get(field) ?? null
        if (!isList) return [name, value === null ? kind.none : kind.read(value, protoName)]
        const list = value ?? []
        if (!Array.isArray(list)) return refuseField(protoName, 'must be a list')
        return [name, list.map((each) => kind.read(each, protoName))]
      }),
    )
  }

  /** Fields that are missing in the message get their default value. */
  write(message: Message): object {
    return Object.fromEntries(
      this.#fields.map(({ name, protoName, isList, kind }) => {
        const value = message[name]
        if (isList) return [protoName, ((value ?? []) as unknown[]).map((each) => kind.write(each))]
        return [protoName, kind.write(value ?? kind.none)]
      }),
    )
  }
}

function scalar(type: string, name: string): FieldKind {
  const kind = SCALARS[type]
  if (kind === undefined) throw new Error(`field ${name} is of ${type}, which has no JSON here`)
  return kind
}

function nested(typeName: string, siblings: PackageDefinition): FieldKind {
  const wanted = typeName.split('.').at(-1)
  const [, type] =
    Object.entries(siblings).find(([name]) => name.split('.').at(-1) === wanted) ?? []
  if (type === undefined || !('type' in type)) throw new Error(`there is no message ${typeName}`)
  const json = new ProtoJson(type as MessageType, siblings)
  return {
    none: {},
    read: (value, name) =>
      typeof value === 'object' && value !== null && !Array.isArray(value)
        ? json.read(value)
        : refuseField(name, 'must be an object'),
    write: (value) => json.write(value as Message),
  }
}

function integer(value: unknown, name: string, min: number, max: number): number {
  const isText = typeof value === 'string' && /^-?\d{1,19}$/.test(value)
  const number = isText ? Number(value) : value
  if (Number.isSafeInteger(number) && Number(number) >= min && Number(number) <= max) {
    return Number(number)
  }
  return refuseField(name, `must be a whole number from ${min} to ${max}`)
}

function refuseField(name: string, rule: string): never {
  throw new CodedError('INVALID_ARGUMENT', `${name} ${rule}`)
}
