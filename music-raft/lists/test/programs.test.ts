// Lists under the headings that programs write. docs/LISTS.md promises what this file shows.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { open, refusalOf, songs } from './read.ts'

const BLUE = 'Blue / Me / 225'
const RED = 'Red / You / 183'
const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le')

/** Track URI and name, artist URI and name, album name, album artist, number, duration. */
const EXPORTIFY = {
  English:
    'Track URI|Track Name|Artist URI(s)|Artist Name(s)|Album Name|Album Artist Name(s)|Track Number|Track Duration (ms)',
  German:
    'Track-URI|Track-Name|Künstler-URI(s)|Künstlername(n)|Album-Name|Album-Künstlername(n)|Track-Nummer|Track-Dauer (ms)',
  French:
    "URI du titre|Nom du titre|URI(s) de l'artiste|Nom(s) de l'artiste|Nom de l'album|Nom(s) de l'artiste de l'album|Numéro du titre|Durée du titre (ms)",
  Spanish:
    'URI de la canción|Nombre de la canción|URI(s) del artista|Nombre(s) del artista|Nombre del álbum|Nombre(s) del artista del álbum|Número de la canción|Duración de la canción (ms)',
  Italian:
    "URI della traccia|Nome della traccia|URI dell'artista|Nome dell'artista|Nome dell'album|Nome dell'artista dell'album|Numero della traccia|Durata della traccia (ms)",
  Dutch:
    'Nummer URI|Nummernaam|Artiest-URI|Naam van artiest|Naam van album|Naam van artiest op het album|Nummernummer|Nummerduur (ms)',
  Portuguese:
    'URI da faixa|Nome da faixa|URI(s) do artista|Nome(s) do artista|Nome do álbum|Nome(s) do artista do álbum|Número da faixa|Duração da faixa (ms)',
  Swedish:
    'Låtens URI|Låtens namn|Artistens URI|Artistens namn|Albumets namn|Albumartistens namn|Låtnummer|Låtlängd (ms)',
  Turkish:
    'Parça URI|Parça Adı|Sanatçı URI|Sanatçı Adı|Albüm Adı|Albümdeki Sanatçı Adı|Parça Numarası|Parça Süresi (ms)',
  Greek:
    'URI κομματιού|Όνομα κομματιού|URI καλλιτέχνη/ων|Όνομα/τα καλλιτέχνη|Όνομα άλμπουμ|Όνομα/τα καλλιτέχνη άλμπουμ|Αριθμός κομματιού|Διάρκεια κομματιού (ms)',
  Japanese:
    'トラックURI|トラック名|アーティストURI|アーティスト名|アルバム名|アルバムアーティスト名|トラック番号|トラックの長さ（ミリ秒）',
  Arabic:
    'رابط الأغنية (URI)|اسم الأغنية|روابط الفنانين (URI)|أسماء الفنانين|اسم الألبوم|أسماء فناني الألبوم|رقم الأغنية|مدة الأغنية (بالمللي ثانية)',
  'simplified Chinese':
    '曲目 URI|曲目名称|艺人 URI|艺人名称|专辑名称|专辑艺人名称|曲目编号|曲目时长（毫秒）',
}

for (const [language, heading] of Object.entries(EXPORTIFY)) {
  test(`playlist import: an Exportify file in ${language} is read correctly`, async () => {
    const list = (milliseconds: number) =>
      [heading, `spotify:track:1|Blue|spotify:artist:1|Me|First|Various|1|${milliseconds}`]
        .map((row) => `"${row.replaceAll('|', '","')}"\n`)
        .join('')
    assert.deepEqual(await songs(list(225_400)), [BLUE])
    assert.deepEqual(await songs(list(3_600_000)), ['Blue / Me / 3600'])
    const { columns, warnings } = (await open(list(225_400))).decision
    assert.deepEqual([columns, warnings], [{ id: 1, title: 2, artist: 4, duration: 8 }, []])
  })
}

test('playlist import: the text export of iTunes and Apple Music is read correctly', async () => {
  const heading =
    'Name|Artist|Composer|Album|Grouping|Work|Movement Number|Movement Count|Movement Name|Genre|Size|Time|Disc Number|Disc Count|Track Number|Track Count|Year'
  const list = `${heading}\rBlue|Me|Her|First||||||Jazz|5400000|225|1|1|4|12|2004\r`
  assert.deepEqual(await songs(utf16(list.replaceAll('|', '\t'))), [BLUE])
})

test('playlist import: every entry of an M3U file from iTunes or Apple Music is read as "title - artist"', async () => {
  const list = [
    '#EXTM3U',
    '#EXTINF:225,Blue - Me',
    '/Music/Media/Me/First/01 Blue.m4a',
    '#EXTINF:183,Red - Live - You',
    '/Music/Media/Compilations/Summer/2-03 Track 03.m4a',
    '#EXTINF:225,Blue - Me',
    '/Music/Media/Compilations/Summer/2-04 Blue.m4a',
    '#EXTINF:100,Who? - ',
    '/Music/Media/Unknown Artist/Unknown Album/Who_.mp3',
  ].join('\r')
  assert.deepEqual(await songs(list), [BLUE, 'Red - Live / You / 183', BLUE, 'Who? /  / 100'])
  assert.deepEqual((await open(list)).decision.warnings, [])
})

test('playlist import: the text export of rekordbox is read correctly', async () => {
  const list = `#|Artwork|Track Title|Artist|Album|Genre|BPM|Rating|Time|Key|Date Added
1||Blue|Me|First|House|124.00|     |03:45|8A|2026-01-02\n`
  assert.deepEqual(await songs(utf16(list.replaceAll('|', '\t'))), [BLUE])
})

test('playlist import: in a Serato DJ history, the row that describes the whole DJ set is skipped and reported', async () => {
  const played = 'Blue,Me,21:00:10,21:03:55,00:03:45,1,\nRed,You,21:03:40,21:06:43,00:03:03,2,\n'
  for (const session of [
    'Party,DJ Ann,"4.5.2024, 21:00:02 CEST","4.5.2024, 23:00:02 CEST",02:00:00,,',
    '16/10/2021,,9:00:02 PM,1:21:36 AM,4:21:34,,',
    'Party,,21:00:00,21:07:00,00:07:00,,',
  ]) {
    const list = `name,artist,start time,end time,playtime,deck,notes\n${session}\n${played}`
    assert.deepEqual(await songs(list), [BLUE, RED], session)
    assert.match(String((await open(list)).decision.summary), /line 2, which describes the session/)
  }
  const noSession = `name,artist,start time,end time,playtime,deck,notes\nIntro,,20:59:00,21:00:00,00:01:00,2,\n${played}`
  assert.deepEqual(await songs(noSession), ['Intro /  / 60', BLUE, RED])
})

test('playlist import: a Serato history exported as text is read correctly', async () => {
  const list = `name      artist    start time               playtime
-----------------------------------------------------
Party               5.1.2024, 20.00.00 CET   00:06:48
-----------------------------------------------------
Blue      Me        20.00.00 CET             00:03:45
Red       You       20.03.45 CET             00:03:03
A very long name Me 20.06.48 CET             00:03:03\n`
  const [blue, red, long] = await songs(list)
  assert.deepEqual([blue, red], [BLUE, RED])
  assert.match(long ?? '', /^line 7: .*Export the list as CSV/)
})

test('playlist import: YouTube Music’s library and uploads from Google Takeout are read correctly', async () => {
  for (const heading of [
    'Video ID,Song Title,Album Title,Artist Name 1,Artist Name 2',
    'Song URL,Song Title,Album Title,Artist Names',
  ]) {
    assert.deepEqual(await songs(`${heading}\n-aaaaaaaaa1,Blue,First,Me\n`), ['Blue / Me / 0'])
  }
  const uploads = 'Song Title,Album Title,Artist Names,Duration Seconds\nBlue,First,Me,225.4\n'
  assert.deepEqual(await songs(uploads), [BLUE])
})

test('playlist import: the heading Track Names is read as the title', async () => {
  for (const list of [
    'Track Names,Artist Names,Duration\nBlue,Me,3:45\n',
    'My list\n\nLength;artist names;track_names\n3:45;Me;Blue\n',
    'Track,Track Names,Artist,Duration\n1,Blue,Me,3:45\n',
  ]) {
    assert.deepEqual(await songs(list), [BLUE], list)
    assert.deepEqual(await warningsOf(list), [], list)
  }
  await assert.rejects(open('Track Names,Duration\nBlue,20000\n'), /as well as milliseconds/)
  assert.deepEqual(await songs('Track Names\nBlue\n'), ['Blue /  / 0'])
  await assert.rejects(open('Track Names,Artist\nBlue,Me\n', { title: 'Song' }), /no column "Song"/)
})

test('playlist import: a list with the heading Track Names takes its titles from another column if there is one', async () => {
  for (const heading of ['Name', 'Track', 'Titles']) {
    const list = `Track Names,${heading},Artist\nRed,Blue,Me\n`
    assert.deepEqual(await songs(list), ['Blue / Me / 0'], heading)
  }
  const asArtist = await songs('Title,Track Names\nBlue,Me\n', { artist: 2 })
  assert.deepEqual(asArtist, ['Blue / Me / 0'])
})

const warningsOf = async (list: string) =>
  (await open(list)).decision.warnings.map(({ reason }) => reason)

test('Exportify: an escaped comma is a comma, and a warning names the lines of songs without a name', async () => {
  const list = String.raw`"Track URI","Track Name","Artist Name(s)","Track Duration (ms)"
"spotify:track:1","Blue","Me\, Myself","225000"
"spotify:track:2","","","0"
"spotify:track:3","Red","You, AC\DC","183000"
"spotify:track:4","Green","","183000"
"spotify:track:5","","","0"`
  assert.deepEqual((await songs(list)).slice(0, 3), [
    'Blue / Me, Myself / 225',
    ' /  / 0',
    'Red / You, AC\\DC / 183',
  ])
  assert.deepEqual(await warningsOf(list), ['in lines 3, 6, the song has neither title nor artist'])
})

test('a list of bare ids, and a row that is refused, get no warning about missing names', async () => {
  for (const list of [
    'id\na\nb',
    'id,title,artist\na,,\nb,,',
    'title,artist,duration\nBlue,Me,3:45\n,,3:03',
  ]) {
    assert.deepEqual(await warningsOf(list), [], list)
  }
})

const radioLog = (heading: string, times: string) =>
  [`${heading},Artist,Song`, ...times.split(' ').map((time, at) => `${time},Me,Song ${at}`)].join(
    '\n',
  )

test('a radio log is refused, with the option that leaves the air times out and the one that keeps them', async () => {
  const list = radioLog('Time', '23:51:00 23:56:00 00:02:00')
  const refusal = await refusalOf(list)
  assert.match(
    refusal?.message ?? '',
    /such as 23:51:00, may be times of day.* Say --duration-column 0 or --duration-column Time$/,
  )
  assert.deepEqual(refusal?.headings, ['Time', 'Artist', 'Song'])
  assert.equal((await songs(list, { duration: 0 }))[0], 'Song 0 / Me / 0')
  for (const options of [{ duration: 'Time' }, { durations: 'minutes' }] as const)
    assert.equal((await songs(list, options))[0], 'Song 0 / Me / 1431')
})

test('air times are refused under a vague heading, if half of the values are from 07:00 to 23:59', async () => {
  for (const [heading, times, count] of [
    ['Time', '07:00', 1],
    ['Zeit', '23:59 00:03', 1],
    ['Time', 'Breakfast 08:00 News 08:10', 1],
    ['Time', '23:59 00:03 00:07', 0],
    ['Time', '06:59 24:00', 0],
    ['Time', '8:10 7:30 9:05', 0],
    ['Time', '', 0],
    ['Duration', '23:59 00:03', 0],
    ['Time (min)', '23:59 00:03', 0],
  ] as const) {
    assert.equal(
      (await refusalOf(radioLog(heading, times))) === null ? 0 : 1,
      count,
      `${heading}: ${times}`,
    )
  }
})

test('the Time of rekordbox is the length, whichever columns it shows, however long and in whatever order', async () => {
  for (const heading of [
    '#\tTrack Title\tArtist\tTime',
    '#\tTrack Title\tArtist\tTime\tBPM\tKey',
    '#,Track Title,Artist,Time,Date Added',
    'Artwork\tTrack Title\tArtist\tTime',
  ]) {
    const list = (...times: string[]) => {
      const rows = times.map((time, at) => `${at + 1}\tSong ${at}\tMe\t${time}`)
      const padding = '\t'.repeat(heading.split(/[\t,]/).length - 4)
      const table = [heading, ...rows.map((row) => row + padding)].join('\r\n')
      return utf16(heading.includes(',') ? table.replaceAll('\t', ',') : table)
    }
    const seconds = async (...times: string[]) =>
      (await songs(list(...times))).map((song) => Number(song.split(' / ')[2]))
    assert.deepEqual(await seconds('08:14', '06:37', '10:05'), [494, 397, 605], heading)
    assert.deepEqual(await seconds('07:00', '07:30', '12:00'), [420, 450, 720], heading)
    assert.deepEqual(await seconds('08:14:00', '06:37:00'), [494, 397], 'saved by a spreadsheet')
  }
})

test('the plan of an evening is refused under any heading, and the advice then loads it', async () => {
  const plan = ['18:00', '19:15', '21:30', '23:00']
  for (const heading of [
    '#\tTrack Title\tArtist\tTime',
    '#,Title,Artist,Duration',
    '#,Title,Artist,Length (min)',
    'id,title,artist,duration',
  ]) {
    const separator = heading.includes(',') ? ',' : '\t'
    const list = (times: readonly string[]) =>
      [
        heading,
        ...times.map((time, at) => [at + 1, `Song ${at}`, 'Me', time].join(separator)),
      ].join('\n')
    for (const times of [
      plan,
      plan.toReversed(),
      plan.map((time) => `${time}:00`),
      [...plan, 'open', ''],
      ['12:00', '12:00', '15:00', '23:59'],
    ]) {
      const refusal = await refusalOf(list(times))
      assert.match(refusal?.reason ?? '', /look like times of day/, list(times))
      for (const fix of refusal?.fixes ?? []) assert.equal(await refusalOf(list(times), fix), null)
    }
    if (separator === ',') continue
    for (const lengths of [
      plan.slice(1),
      ['11:59', ...plan],
      [...plan, '24:00'],
      ['19:15', '18:00', '21:30', '23:00'],
    ]) {
      assert.equal(await refusalOf(list(lengths)), null, list(lengths))
    }
  }
})

test('the Time of iTunes is seconds, also for jingles and audiobooks', async () => {
  for (const time of [7, 20_000]) {
    const list = `Name\tArtist\tComposer\tAlbum\tSize\tTime\nBlue\tMe\t\t\t1\t${time}`
    assert.deepEqual(await songs(utf16(list)), [`Blue / Me / ${time}`])
  }
})

test('a radio log that shares some headings with rekordbox stays refused', async () => {
  for (const list of [
    '#,Time,Track Title,Artist\n1,08:14,Blue,Me\n2,08:10,Red,You',
    'Time\tTrack Title\tArtist\n08:14\tBlue\tMe\n08:10\tRed\tYou',
    '#\tTime\tTitle\tArtist\tBPM\n1\t08:14\tBlue\tMe\t120',
    '#\tTime\tTrack Title\tArtist\n1\t14:03\tBlue\tMe\n2\t14:07\tRed\tYou',
    '#\tTrack Title\tArtist\tTime\n1\tBlue\tMe\t14:03:22\n2\tRed\tYou\t14:07:01',
  ]) {
    assert.match((await refusalOf(list))?.message ?? '', /times of day/, list)
  }
})

test('under a program’s heading, values that it does not write are read as in any table', async () => {
  const read = async (heading: string, times: readonly string[]) => {
    const cells = 'Me,'.repeat(heading.split(',').length - 2)
    const list = [heading, ...times.map((time, at) => `${at + 1},${cells}${time}`)].join('\n')
    return (await refusalOf(list))?.reason ?? (await songs(list)).join()
  }
  const rekordbox = '#,Track Title,Artist,BPM,Time'
  assert.match(await read(rekordbox, ['00:00', '05:10', '11:30', '17:02']), /may be start times/)
  assert.match(await read(rekordbox, ['4', '3']), /can be minutes as well as seconds/)
  assert.match(await read(rekordbox, ['0.15625']), /can be minutes or seconds/)
  assert.match(await read(rekordbox, ['07:41', '08:05', '10:05:00']), /would be 10 hours/)
  assert.equal(await read('Name,Artist,Composer,Album,Size,Time', ['225000']), '1 / Me / 225')
})

test('a Serato history gives its songs with their durations, whichever columns it shows', async () => {
  const table: Record<string, readonly string[]> = {
    artist: ['', 'Me', 'You'],
    playtime: ['00:06:48', '00:03:45', '00:03:03'],
    length: ['00:06:48', '', ''],
    deck: ['', '1', '2'],
    bpm: ['', '122', '123'],
    'start time': ['6/2/25, 21:00:00', '21:00:00', '21:03:45'],
  }
  const optional = Object.keys(table).slice(2)
  for (let chosen = 0; chosen < 2 ** optional.length; chosen += 1) {
    const columns = [...optional.filter((_, at) => chosen & (1 << at)), 'playtime', 'artist']
    for (const session of ['6/2/25', 'Party']) {
      const rows = [session, 'Blue', 'Red'].map((name, row) => [
        name,
        ...columns.map((column) => table[column]?.[row]),
      ])
      const list = [['name', ...columns], ...rows].map((row) => `"${row.join('","')}"`).join('\n')
      assert.deepEqual(await songs(list), [BLUE, RED], list)
    }
  }
})

test('a first song is not taken for a session, and a length that the songs fill stays the duration', async () => {
  for (const [heading, first] of [
    ['name,artist,playtime', 'Long,,7:00'],
    ['name,artist,playtime', 'Long,Her,00:07:00'],
    ['name,artist,playtime', 'Intro,,00:01:00'],
    ['name,artist,length', '9/11/2001,Her,3:00'],
    ['name,artist,length', 'Live 12/31/1999,,3:00'],
    ['name,artist,length', '12/31/1999 (Live),,3:00'],
  ]) {
    const list = `${heading}\n${first}\nBlue,Me,00:03:45\nRed,You,00:03:03`
    assert.equal((await songs(list)).length, 3, list)
  }
  assert.equal((await songs('name,playtime\nLong,00:07:00\nA,00:03:00\nB,00:03:00')).length, 3)
  const both = 'name,artist,playtime,length\nBlue,Me,2:00,3:45\nRed,You,2:00,3:03'
  assert.deepEqual(await songs(both), [BLUE, RED])
  const words = 'title,artist,duration,length\nBlue,Me,3:45,long\nA,Me,,short\nB,Me,,short'
  assert.deepEqual(await songs(words), [BLUE, 'A / Me / 0', 'B / Me / 0'])
})
