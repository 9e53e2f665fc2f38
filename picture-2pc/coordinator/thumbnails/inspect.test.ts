import assert from 'node:assert/strict'
import { test } from 'node:test'
import { oddPictures } from '../../test/odd-pictures.ts'
import { NEEDS_SHARP, photo } from '../../test/photos.ts'
import { inspect } from './inspect.ts'
import type { Metadata } from './sharp.ts'

function box(type: string, ...parts: readonly (Buffer | number)[]): Buffer {
  const word = (number: number) => Buffer.from(number.toString(16).padStart(8, '0'), 'hex')
  const body = Buffer.concat(parts.map((part) => (typeof part === 'number' ? word(part) : part)))
  return Buffer.concat([word(8 + body.length), Buffer.from(type), body])
}

const avif = (...boxes: readonly Buffer[]) => Buffer.concat([box('ftyp', 0), ...boxes])
const properties = (...boxes: readonly Buffer[]) =>
  box('meta', 0, box('iprp', box('ipco', ...boxes)))
const track = (width: number, height: number) =>
  box('moov', box('trak', box('tkhd', 0, 0, width * 65536, height * 65536)))
const SEEN: Metadata = { space: 'srgb', autoOrient: { width: 4, height: 3 } }

test('thumbnails: an AVIF’s dimensions are the largest that any image or animation in it declares', () => {
  const still = properties(box('ispe', 0, 40, 30))
  assert.equal(inspect(avif(still), null).pixels, 1200)
  assert.equal(inspect(avif(still, track(9000, 8000)), SEEN).pixels, 72e6)
  assert.equal(inspect(avif(track(20, 10)), null).pixels, 200)
  assert.equal(inspect(avif(), null).pixels, 0)
})

test('thumbnails: image features that the sharp library decodes differently from browsers are reported as unsupported', () => {
  const profile = (space: string, tags = '') => Buffer.from(`${' '.repeat(16)}${space}${tags}`)
  const apng = (...types: readonly string[]) =>
    Buffer.from(`\x89PNG\r\n\x1a\n${types.map((type) => `\0\0\0\0${type}0000`).join('')}`, 'latin1')
  for (const [picture, metadata, isSupported] of [
    [avif(), {}, true],
    [avif(), { bitsPerSample: 10 }, false],
    [avif(properties(box('clap', 0))), {}, false],
    [avif(box('meta', 0, box('iref', 0, box('prem', 0)))), {}, false],
    [avif(), { icc: profile('RGB ', 'cicp\0\0\0\0\x0c\x0d') }, true],
    [avif(), { icc: profile('RGB ', 'cicp\0\0\0\0\x09\x10') }, false],
    [avif(), { icc: profile('GRAY'), space: 'b-w' }, true],
    [avif(), { icc: profile('GRAY'), space: 'grey16' }, false],
    [avif(), { icc: profile('RGB '), space: 'b-w' }, false],
    [apng('acTL', 'fcTL', 'IDAT'), {}, true],
    [apng('acTL', 'IDAT', 'fcTL'), {}, false],
    [apng('iCCP', 'IDAT'), {}, false],
  ] as const) {
    const { unsupported } = inspect(picture, { ...SEEN, ...metadata })
    assert.equal(unsupported === null, isSupported, `${picture} ${JSON.stringify(metadata)}`)
  }
})

test(
  'thumbnails: inspecting a truncated image file gives its true pixel count or 0, never a wrong count',
  NEEDS_SHARP,
  async () => {
    const { matched, unmatched } = await oddPictures()
    const webp = await photo({ width: 96, height: 64, format: 'webp' })
    for (const [name, picture] of Object.entries({ ...matched, ...unmatched, webp })) {
      if (name.endsWith('.jpg')) continue
      for (let length = 0; length < picture.length; length += 1) {
        assert(
          [0, 96 * 64].includes(inspect(picture.subarray(0, length), null).pixels),
          `${name} ${length}`,
        )
      }
      assert.equal(inspect(picture, null).pixels, 96 * 64, name)
    }
  },
)
