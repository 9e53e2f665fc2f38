import protobuf from 'protobufjs'
import { asBuffer } from '../as-buffer.ts'

/**
 * Reads the fields of our messages. protobufjs has switches for both differences, but they would change the messages of
 * every other user of it in this process.
 */
export class MessageReader extends protobuf.BufferReader {
  constructor(bytes: Uint8Array) {
    super(asBuffer(bytes))
  }

  /** A number, although the declarations of protobufjs have no such case. Our messages have no other 64-bit type. */
  override int64(): protobuf.Long {
    // Nearly all values fit into four bytes of seven bits each. They are read without the objects of a 64-bit value.
    const start = this.pos
    const small = this.uint32()
    if (this.pos - start <= 4) return small as unknown as protobuf.Long
    this.pos = start
    const value: protobuf.Long | number = super.int64()
    const number = typeof value === 'number' ? value : value.high * 2 ** 32 + (value.low >>> 0)
    return number as unknown as protobuf.Long
  }

  /**
   * protobufjs would refuse a text that is not UTF-8, and grpc-js would then only say INTERNAL. This puts U+FFFD in
   * place of the wrong bytes. The checks of each service refuse that character, and name the field.
   */
  override stringVerify(): string {
    return this.string()
  }
}
