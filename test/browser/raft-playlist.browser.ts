import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { NO_ELECTIONS, type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import type { QueueList__Output } from '../../protos/types/queue/QueueList.ts'
import { RaftPage, SCREENS } from './raft-page.ts'
import { openBrowser } from './tab.ts'

let browser: Browser
let cluster: RaftCluster
let leader: Node

before(async () => {
  ;[browser, cluster] = await Promise.all([
    openBrowser(),
    RaftCluster.start({ size: 3, env: NO_ELECTIONS }),
  ])
  leader = await cluster.leader()
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

async function songsOf(artist: string): Promise<readonly string[]> {
  const { reply } = await leader.call<QueueList__Output>('queue', 'GetQueue')
  return reply.queue
    .filter((track) => track.artist === artist)
    .map(({ title, duration }) => `${title} ${duration}`)
}

for (const screen of SCREENS) {
  const { size } = screen

  test(`${size}: a dragged-in CSV playlist is previewed, its columns can be remapped by keyboard, and reimporting adds nothing`, async () => {
    await using raft = await RaftPage.open(browser, leader, screen)
    const { page } = raft
    const list = `Title;Artist;Sung by;Length\nÉté;Label;${size};3:05\nBad;Label;${size};soon\n<b>Two</b>;Label;${size};2:00\n`
    const dialog = page.getByRole('dialog', { name: 'Load a playlist' })
    for (const result of ['2 added.', '0 added, 2 already queued.']) {
      await raft.drop('party.csv', list)
      await dialog.getByRole('row', { name: 'Été Label 3:05' }).waitFor()
      await dialog.getByText('1 row is left out').press('Enter')
      await dialog.getByText(/^Line 3: /).waitFor()
      await dialog.getByLabel('Artist column').press('ArrowDown')
      await dialog.getByRole('row', { name: `<b>Two</b> ${size} 2:00` }).waitFor()
      if (result === '2 added.') await raft.assertLooksRight('the playlist')
      await dialog.getByRole('button', { name: 'Add 2 songs' }).press('Enter')
      await page.getByTestId('load').getByText(result).waitFor()
      assert.deepEqual(await songsOf(size), ['Été 185', '<b>Two</b> 120'])
    }
    await raft.track(`${size} - Été`).waitFor()
    await raft.assertLooksRight('the result')
  })

  test(`${size}: a long list of rows that are left out does not push the options out of sight`, async () => {
    await using raft = await RaftPage.open(browser, leader, screen)
    const dialog = raft.page.getByRole('dialog', { name: 'Load a playlist' })
    const rows = 'Blue,Me,3:45\n'.repeat(200) + 'Red,You,soon\n'.repeat(30)
    await raft.drop('party.csv', `Title,Artist,Length\n${rows}`)
    await dialog.getByText('30 rows are left out').press('Enter')
    const option = await dialog.getByLabel('Length column').boundingBox()
    const button = await dialog.getByRole('button', { name: 'Cancel' }).boundingBox()
    assert(option !== null && button !== null)
    assert(option.y + option.height < button.y, `the option is at ${option.y}`)
    await raft.assertLooksRight('the rows that are left out')
  })

  test(`${size}: playlist import asks for the unit of ambiguous song lengths and for an encoding, and rejects a binary file`, async () => {
    await using raft = await RaftPage.open(browser, leader, screen)
    const { page } = raft
    await raft.show('Queue')
    const before = await leader.ids()
    const dialog = page.getByRole('dialog', { name: 'Load a playlist' })
    const choose = async (name: string, buffer: Buffer) => {
      const chooser = page.waitForEvent('filechooser')
      await page.getByRole('button', { name: 'Load a playlist' }).press('Enter')
      await (await chooser).setFiles({ name, mimeType: 'application/octet-stream', buffer })
    }
    await choose('short.csv', Buffer.from('Title,Artist,Length\nOne,A,3\nTwo,B,4\n'))
    await dialog.getByText(/minutes as well as seconds/).waitFor()
    assert.ok(await dialog.getByRole('button', { name: 'Add songs' }).isDisabled())
    await raft.assertLooksRight('a doubt')
    await dialog.getByRole('button', { name: 'Lengths in minutes' }).press('Enter')
    await dialog.getByRole('row', { name: 'One A 3:00' }).waitFor()
    await page.keyboard.press('Escape')
    await dialog.waitFor({ state: 'detached' })
    await choose(
      'polish.csv',
      Buffer.from('Title,Artist\nJeste\x9c tu,Me\nG\xf3ra,Ma\xb3gorzata\n', 'latin1'),
    )
    await dialog.getByText('Jesteś tu,Me').waitFor()
    assert.ok(await dialog.getByRole('button', { name: 'Add songs' }).isDisabled())
    await raft.assertLooksRight('the encodings')
    await dialog.getByRole('button', { name: 'windows-1250' }).press('Enter')
    await dialog.getByRole('row', { name: 'Góra Małgorzata' }).waitFor()
    await page.keyboard.press('Escape')
    await dialog.waitFor({ state: 'detached' })

    await choose('noise.bin', Buffer.from([7, 7, 7, 7, 0, 1, 2, 3]))
    await dialog.getByText(/This is no text/).waitFor()
    await dialog.getByRole('button', { name: 'Cancel' }).click()
    assert.deepEqual(await leader.ids(), before)
    await raft.tab.assertSound()
  })
}

test('each button of a refusal about durations settles it, and keeps or drops the lengths', async () => {
  await using raft = await RaftPage.open(browser, leader, { size: 'small' })
  const dialog = raft.page.getByRole('dialog', { name: 'Load a playlist' })
  const warning = dialog.getByTestId('playlist-doubt').filter({ hasText: 'The durations' })
  const table = (...times: string[]) =>
    `Title,Artist,Time\n${times.map((time, at) => `Song ${at},Me,${time}\n`).join('')}`
  const starts = ['0:00', '3:56', '7:19', '11:40']
  for (const [list, lengths] of [
    [table('07:41', '06:18'), { 'Length: Time': '6:18', 'Length: none': '0:00' }],
    [table('23:51:00', '00:02:00'), { 'Length: none': '0:00', 'Length: Time': '0:02' }],
    [table(...starts), { 'Length: none': '0:00', 'Length: Time': '3:56' }],
    [
      starts.map((time, at) => `Me - Song ${at} ${time}\n`).join(''),
      { 'Length: none': '0:00', 'Lengths in seconds': '3:56' },
    ],
  ] as const) {
    for (const [name, length] of Object.entries(lengths)) {
      await raft.drop('times.txt', list)
      await warning.waitFor()
      assert.deepEqual(await warning.getByRole('button').allInnerTexts(), Object.keys(lengths))
      await warning.getByRole('button', { name }).click()
      await warning.waitFor({ state: 'detached' })
      await dialog.getByRole('row', { name: `Song 1 Me ${length}`, exact: true }).waitFor()
      await dialog.getByRole('button', { name: 'Cancel' }).click()
      await dialog.waitFor({ state: 'detached' })
    }
  }
  await raft.tab.assertSound()
})

test('a playlist that is dropped onto the preview of another one replaces it', async () => {
  await using raft = await RaftPage.open(browser, leader)
  const dialog = raft.page.getByRole('dialog', { name: 'Load a playlist' })
  for (const title of ['First', 'Second']) {
    await raft.drop(`${title}.csv`, `Title,Artist,Length\n${title},Dropped,3:00\n`)
    await dialog.getByRole('row', { name: `${title} Dropped 3:00` }).waitFor()
  }
  await dialog.getByRole('button', { name: 'Add 1 song' }).click()
  await raft.page.getByTestId('load').getByText('1 added.').waitFor()
  assert.deepEqual(await songsOf('Dropped'), ['Second 180'])
  await raft.tab.assertSound()
})

test('playlist import: a CSV row whose id clashes with another queued song is skipped, unless the user chooses to ignore the id column', async () => {
  await using raft = await RaftPage.open(browser, leader)
  const { page } = raft
  const load = async (titles: readonly string[], result: RegExp, idColumn = 'id') => {
    const rows = titles.map((title, at) => `${at + 1},${title},Counted,3:00\n`)
    await raft.drop('counted.csv', `id,title,artist,duration\n${rows.join('')}`)
    await page.getByLabel('Id column').selectOption({ label: idColumn })
    await page.getByRole('button', { name: `Add ${titles.length} songs` }).click()
    await page.getByTestId('load').getByText(result).waitFor()
  }
  await load(['A', 'B', 'C'], /^3 added\.$/)
  await load(['A', 'X', 'Y', 'Z'], /^1 added, 1 already queued\. 2 left out, .*Id column: None/)
  const named = page.getByTestId('load').getByText('Left out:')
  assert.deepEqual(await named.allInnerTexts(), ['Left out: X · Counted', 'Left out: Y · Counted'])
  assert.equal(
    await page
      .getByTestId('load')
      .getByText(/ more\.$/)
      .count(),
    0,
  )
  await load(['A', 'X', 'Y', 'Z'], /^2 added, 2 already queued\.$/, 'None')
  assert.deepEqual(
    await songsOf('Counted'),
    [...'ABCZXY'].map((title) => `${title} 180`),
  )
  await load([...'ABCZEFG'], /^3 added, 4 already queued\.$/)
  await load([...'ABCZEFH'], /1 left out, because another song in the queue has the same id\./)
  await load([...'KLMNOPQ'], /^0 added\. 7 left out/)
  assert.equal(await named.count(), 5)
  await page.getByTestId('load').getByText('And 2 more.').waitFor()
  await raft.tab.assertSound()
})

test('playlist import: a song without an artist is named if a song of another length has its title', async () => {
  await using raft = await RaftPage.open(browser, leader)
  const { page } = raft
  await raft.drop('intros.csv', 'id,title,duration\n1,Intro,1:01\n2,Intro,3:20\n3,Outro,2:00\n')
  await page.getByLabel('Id column').selectOption({ label: 'None' })
  await page.getByRole('button', { name: 'Add 3 songs' }).click()
  const result = page.getByTestId('load')
  // The page must not advise the choice that the user has already made.
  await result.getByText(/^2 added\. 1 left out, because .* has the same id\.$/).waitFor()
  assert.deepEqual(await result.getByText('Left out:').allInnerTexts(), ['Left out: Intro'])
  await raft.tab.assertSound()
})

test('importing a long playlist shows progress, can be stopped and resumed, and adds each song once even if a response is lost', async () => {
  await using raft = await RaftPage.open(browser, leader, { size: 'small' })
  const { page } = raft
  raft.tab.expect(/ERR_FAILED/)
  const titles = Array.from({ length: 3000 }, (_, at) => `Song number ${at}`)
  let release: () => void = () => undefined
  const released = new Promise<void>((resolve) => {
    release = resolve
  })
  let requests = 0
  await page.route('**/AddTracks', async (route) => {
    requests += 1
    if (requests === 1) {
      await route.fetch()
      return route.abort()
    }
    if (requests === 3) await released
    return route.continue()
  })
  await raft.drop(
    'long.m3u',
    `#EXTM3U\n${titles.map((title) => `#EXTINF:200,Long - ${title}\n${title}.mp3\n`).join('')}`,
  )
  await page.getByRole('button', { name: /^Add 3.000 songs$/ }).click()
  const load = page.getByTestId('load')
  await load.getByText(/^Loading: 500 of 3.000$/).waitFor()
  await load.getByRole('button', { name: 'Stop' }).click()
  release()
  await load.getByText(/^Stopped at 1.000 of 3.000\. 1.000 added\.$/).waitFor()
  assert.equal((await songsOf('Long')).length, 1000)
  await load.getByRole('button', { name: 'Go on' }).click()
  await load.getByText(/^3.000 added\.$/).waitFor()
  assert.deepEqual(
    await songsOf('Long'),
    titles.map((title) => `${title} 200`),
  )
  await raft.tab.assertSound()
})
