import assert from 'node:assert/strict'
import { test } from 'node:test'
import { getHeapStatistics } from 'node:v8'
import fc from 'fast-check'

/** To fuzz longer, with other inputs: `RUNS=100000 SEED=7 npm test -- decoders`. */
export const LOOK = {
  numRuns: Number(process.env['RUNS'] ?? 300),
  seed: Number(process.env['SEED'] ?? 1),
}
/** To decode a few kilobytes may take at most this much memory and CPU time. */
const MAX_BYTES = 64 * 1024 * 1024
const MAX_CPU_MICROS = 2_000_000

type ErrorClass = abstract new (...args: never[]) => Error

/** A decoder of bytes that come from outside or from disk. */
export interface Decoder<T> {
  /** Valid bytes, which it must accept. */
  readonly valid: fc.Arbitrary<Uint8Array>
  /** null, or an error of `refusals`: the bytes are refused. */
  decode(bytes: Buffer): T | null | Promise<T | null>
  /** Encodes a value. The result must be decoded to the same value. */
  encode?(value: T): Uint8Array | Promise<Uint8Array>
  readonly refusals?: readonly ErrorClass[]
  /** Pieces of valid bytes, which are put anywhere. */
  readonly words?: readonly string[]
  /** Corrects the checksum, so that the code behind its check is tested too. */
  mend?(bytes: Buffer): Buffer
  /** Regression inputs that once broke it. */
  readonly once?: readonly Uint8Array[]
}

/** Numbers that break many decoders: limits of integer types, as plain bytes and as protobuf encodes them. */
const EDGES = ['00', '7f', '80', 'ff', '0000', 'ffffffff', 'ffffff7f', '00000080', '808000']
  .concat(['8080808010', 'ffffffffffffff0f', '8080808080808010', 'ffffffffffffffffff01'])
  .map((hex) => Buffer.from(hex, 'hex'))

/** Mutates valid bytes: changes, removes or replaces something at up to four offsets. */
export function damaged(
  valid: fc.Arbitrary<Uint8Array>,
  words: readonly string[] = [],
): fc.Arbitrary<Buffer> {
  const put = fc.oneof(
    fc.uint8Array({ maxLength: 8 }),
    fc.constantFrom(...EDGES),
    fc.constantFrom(...['', ...words].map((word) => Buffer.from(word))),
    valid,
  )
  // null: as many bytes as are put there.
  const remove = fc.oneof(
    { weight: 3, arbitrary: fc.constant(null) },
    { weight: 2, arbitrary: fc.nat(8) },
    { weight: 1, arbitrary: fc.nat(4096) },
  )
  const change = fc.record({ at: fc.nat(), remove, put })
  return fc
    .tuple(valid, fc.array(change, { minLength: 1, maxLength: 4 }))
    .map(([bytes, changes]) => changes.reduce(changed, Buffer.from(bytes)))
}

function changed(
  bytes: Buffer,
  { at, remove, put }: { at: number; remove: number | null; put: Uint8Array },
): Buffer {
  const from = at % (bytes.length + 1)
  return Buffer.concat([
    bytes.subarray(0, from),
    put,
    bytes.subarray(from + (remove ?? put.length)),
  ])
}

/**
 * Fuzzes a decoder. It accepts valid bytes. It refuses others with a clear error, or accepts them as something that
 * survives a round trip through the encoder. Neither may take much memory or time.
 */
export function testDecoder<T>(name: string, decoder: Decoder<T>): void {
  const { valid, encode, refusals = [], words = [], once = [] } = decoder
  const decode = async (bytes: Uint8Array): Promise<T | null> => {
    try {
      return await bounded(() => decoder.decode(Buffer.from(bytes)))
    } catch (error) {
      if (refusals.some((refusal) => error instanceof refusal)) return null
      throw error
    }
  }
  const accepts = async (bytes: Uint8Array): Promise<boolean> => {
    const value = await decode(bytes)
    if (value === null) return false
    if (encode !== undefined) assert.deepEqual(await decode(await encode(value)), value)
    return true
  }
  const wrong = damaged(valid, words)
  const mend = (bytes: Buffer) => decoder.mend?.(bytes) ?? bytes
  const examples = once.map((bytes): [Buffer] => [mend(Buffer.from(bytes))])
  void test(`${name}: the decoder accepts valid input, and either rejects corrupted input or returns a value that can be encoded again`, async () => {
    await fc.assert(
      fc.asyncProperty(valid, async (bytes) => assert(await accepts(bytes))),
      { ...LOOK, numRuns: 30 },
    )
    await fc.assert(
      fc.asyncProperty(
        fc.oneof(wrong, wrong.map(mend)),
        async (bytes) => void (await accepts(bytes)),
      ),
      { ...LOOK, examples },
    )
  })
}

async function bounded<T>(work: () => T | Promise<T>): Promise<T> {
  const before = allocated()
  const began = process.cpuUsage()
  const value = await work()
  const { user, system } = process.cpuUsage(began)
  // A garbage collection meanwhile can hide an allocation. Then another input will show it.
  assert(allocated() - before < MAX_BYTES, `it allocated ${allocated() - before} bytes`)
  assert(user + system < MAX_CPU_MICROS, `it took ${user + system} µs of processor time`)
  return value
}

function allocated(): number {
  const { used_heap_size, external_memory } = getHeapStatistics()
  return used_heap_size + external_memory
}

/** A gRPC message. Null if gRPC itself refuses the bytes. */
export function readable<M>(deserialize: (bytes: Buffer) => M, bytes: Buffer): M | null {
  try {
    return deserialize(bytes)
  } catch {
    return null
  }
}

type Environment = Readonly<Record<string, string>>

/** Environment variables as text that can be damaged: lines like NAME=value. */
export function textOf(environment: Environment): fc.Arbitrary<Buffer> {
  const lines = Object.entries(environment).map(([name, value]) => `${name}=${value}`)
  return fc.constant(Buffer.from(lines.join('\n')))
}

export function environmentOf(bytes: Buffer): Environment {
  const lines = bytes.toString('utf8').split('\n')
  return Object.fromEntries(
    lines.map((line) => {
      const at = line.indexOf('=')
      return [line.slice(0, at), line.slice(at + 1)]
    }),
  )
}
