import { StringDecoder } from 'node:string_decoder'
import { asBuffer } from '../../../common/as-buffer.ts'

const CHUNK_LENGTH = 256 * 1024
/** Short lines may be slow to make. So after this many, an empty chunk lets the reader do other work. */
const LINES_AT_A_TIME = 32
const EMPTY = new Uint8Array()

/**
 * Joins lines of JSON, which contain no line break, into chunks. Each chunk is made when it is asked for. null stands for
 * a step of work that gives no line.
 */
export function* chunksOf(...parts: readonly Iterable<string | null>[]): Generator<Uint8Array> {
  let text = ''
  let count = 0
  for (const lines of parts) {
    for (const line of lines) {
      if (line !== null) text += `${line}\n`
      if (++count % LINES_AT_A_TIME === 0) yield EMPTY
      if (text.length < CHUNK_LENGTH) continue
      yield Buffer.from(text)
      text = ''
    }
  }
  if (text !== '') yield Buffer.from(text)
}

/** The complete lines of each chunk. A chunk may end anywhere, also within a character. */
export async function* linesOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string[]> {
  const decoder = new StringDecoder()
  let rest = ''
  for await (const chunk of chunks) {
    const lines = decoder.write(asBuffer(chunk)).split('\n')
    lines[0] = rest + lines[0]
    rest = lines.pop() ?? ''
    yield lines
  }
}
