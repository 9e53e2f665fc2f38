// Refusals about durations, and what comes of following their advice.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ListOptions } from '../decision.ts'
import { open, read, refusalOf, songs } from './read.ts'

const START_TIMES = 'the durations rise from 0:00, so they may be start times'
const MIX = '0:00:00 0:03:56 0:07:19 0:11:40 0:15:02 0:19:31 0:24:10'

const lines = (times: string) =>
  times
    .split(' ')
    .map((time, at) => `Me - Song ${at} ${time}\n`)
    .join('')
const table = (times: string, heading = 'Time') =>
  [`Name,${heading},Artist`, ...times.split(' ').map((time, at) => `Song ${at},${time},Me`)].join(
    '\n',
  )
const lasting = (...seconds: number[]) => seconds.map((each, at) => `Song ${at} / Me / ${each}`)

/** '': the list is accepted. */
async function doubt(list: string, options: ListOptions = {}): Promise<string> {
  return (await refusalOf(list, options))?.reason ?? ''
}

test('long tracks under Time: the first fix keeps the durations, and the second drops them', async () => {
  const rows = ['07:41', '06:18', '08:05'].map(
    (time, at) => `${at + 1}\t\tSong ${at}\tMe\t122.00\t${time}`,
  )
  for (const [heading, column] of [
    ['Time', 'Time'],
    ['Time!', 6],
  ] as const) {
    const list = [`#\tArtwork\tTitle\tArtist\tBPM\t${heading}`, ...rows].join('\n')
    const [keep, drop] = [{ duration: column }, { duration: 0 }]
    assert.deepEqual((await refusalOf(list))?.fixes, [keep, drop])
    assert.deepEqual(await songs(list, keep), lasting(461, 378, 485))
    assert.deepEqual(await songs(list, drop), lasting(0, 0, 0))
  }
})

test('air times: the quoted value decides the order of the fixes', async () => {
  const [keep, drop] = [{ duration: 'Time' }, { duration: 0 }]
  assert.deepEqual((await refusalOf(table('1:02:03 07:41')))?.fixes, [keep, drop])
  assert.deepEqual((await refusalOf(table('3:45 23:51:00')))?.fixes, [drop, keep])
})

test('lines that end in four times of day in their order are refused, and those of long songs are not', async () => {
  const list = lines('14:05 14:09 14:12 14:20')
  const [drop, keep] = (await refusalOf(list))?.fixes ?? []
  assert.deepEqual(await songs(list, keep), lasting(845, 849, 852, 860))
  assert.deepEqual(await songs(list, drop), lasting(0, 0, 0, 0))
  for (const times of ['14:05 14:09 14:12', '14:05 23:31 11:12 17:04'])
    assert.equal(await doubt(lines(times)), '')
})

for (const [format, listOf] of Object.entries({ lines, table })) {
  test(`a mix (${format}) is refused; one fix drops only the durations, and the other keeps them`, async () => {
    const list = listOf(MIX)
    assert.equal(await doubt(list), START_TIMES)
    const [drop, keep] = (await refusalOf(list))?.fixes ?? []
    assert.deepEqual(await songs(list, keep), lasting(0, 236, 439, 700, 902, 1171, 1450))
    const without = (await read(list, keep)).map((song) => song.replace(/\d+$/, '0'))
    assert.deepEqual(await read(list, drop), without)
  })

  test(`a mix (${format}): a line without a time does not count as 0:00`, async () => {
    const gapped = (times: string) => listOf(times).replace('none', '')
    assert.equal(await doubt(gapped('none 3:56 4:19 5:40 6:02')), '')
    assert.equal(await doubt(gapped('0:00 3:56 none 7:19 9:40')), START_TIMES)
  })

  test(`a mix (${format}) has four times from 0:00, and at most one in ten out of order`, async () => {
    for (const [times, isMix] of [
      ['0:00 3:56 7:19 9:40', true],
      ['0:00 3:56 7:19', false],
      ['0:01 3:56 7:19 9:40', false],
      ['0:00 0:00 0:00 0:00', false],
      ['0:00 3:45 3:03 4:10', false],
      ['0:00 30:10 58:20 1:02:03', true],
      ['0:00 1:10 2:10 3:10 2:50 5:10 6:10 7:10 8:10 9:10', true],
      ['0:00 1:10 2:10 3:10 2:50 5:10 6:10 7:10 8:10', false],
    ] as const) {
      assert.equal(await doubt(listOf(times)), isMix ? START_TIMES : '', times)
    }
  })
}

test('start times are suspected before air times, and under a sure heading or in a named column neither is', async () => {
  const times = '00:00 07:19 11:40 15:02'
  for (const heading of ['Time', 'Zeit', 'Len', 'mm:ss'])
    assert.equal(await doubt(table(times, heading)), START_TIMES, heading)
  for (const heading of ['Duration', 'Length', 'Dauer', 'Time (min)'])
    assert.equal(await doubt(table(times, heading)), '', heading)
  assert.equal(await doubt(table(times), { duration: 'Time' }), '')
})

test('air times are suspected under Time, but not under Len', async () => {
  const times = '07:41 06:18 08:05'
  assert.match(await doubt(table(times)), /may be times of day/)
  assert.deepEqual(await songs(table(times, 'Len')), lasting(461, 378, 485))
})

test('a list of lines is not refused for times that it leaves out, and M3U ignores the option', async () => {
  const list = lines('1:00:00 2:00:00')
  await assert.rejects(open(list), /can be hours/)
  assert.deepEqual(await songs(list, { duration: 0 }), lasting(0, 0))
  assert.deepEqual(await songs('#EXTINF:225,Me - Song 0\na.mp3\n', { duration: 0 }), lasting(225))
})

test('hours from a spreadsheet: the advice is to mend the file, and then an option for all rows', async () => {
  const list = table('3:45 4:10 58:20:00')
  assert.deepEqual(await songs(list), [
    ...lasting(225, 250),
    'line 4: duration "58:20:00" would be 58 hours, which is too long for the queue. If it means minutes and seconds, write 58:20 in the file. Or say --durations minutes, which applies to every row',
  ])
  assert.deepEqual(await songs(list, { durations: 'minutes' }), lasting(225, 250, 3500))
})

test('all advice for a row of many hours works, and names seconds exactly if the queue accepts them', async () => {
  const spreadsheet = ['3:00:00', '03:45:00', '24:00:00', '24:01:00', '719:59:00']
  const others = '720:00:00 1441:00:00 58:75:00 13:00:05 24:00:01 800:00 43201 86400.5 86401 2e9'
  const rowOf = async (value: string, options: ListOptions = {}) =>
    (await songs(table(`${value} 3:45 4:10 225 250`), options))[0] ?? ''
  for (const value of [...spreadsheet, ...others.split(' ')]) {
    const advice = await rowOf(value)
    assert.match(advice, /^line 2: .* would be \d+ hours/)
    const isAccepted = (await rowOf(value, { durations: 'seconds' })).startsWith('Song')
    assert.equal(advice.includes('--durations seconds'), isAccepted, advice)
    assert.equal(advice.includes('--durations minutes'), spreadsheet.includes(value), advice)
    if (!spreadsheet.includes(value)) continue
    const mended = await rowOf(/write (\S+) in the file/.exec(advice)?.[1] ?? '')
    assert.match(mended, /^Song/)
    assert.equal(await rowOf(value, { durations: 'minutes' }), mended)
  }
})

test('a list of unclear unit quotes a value that the queue accepts as seconds', async () => {
  await assert.rejects(open(table('500 20000 200000')), /such as 20000, can be seconds/)
})
