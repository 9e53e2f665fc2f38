import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { readRecording } from '../../common/recording/format.ts'
import { NO_ELECTIONS, RaftCluster } from '../../music-raft/test/cluster.ts'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { SIDEWAYS } from './in-page.ts'
import { PATIENT } from './pictures-page.ts'
import { plain } from './png.ts'
import { openBrowser, Tab } from './tab.ts'

const RECORD = 'test'
const LOOKS = [
  { size: 'desktop', colors: 'light' },
  { size: 'phone', colors: 'dark' },
] as const

let browser: Browser
before(async () => {
  browser = await openBrowser()
})
after(() => browser?.close())

/** Saves the recording on the page, as it is and with replaced texts. `text` is only in the first. */
async function saves(url: string, nodes: number, text: string, stored: string): Promise<void> {
  for (const look of LOOKS) {
    const isReplaced = look.size === 'phone'
    await using tab = await Tab.open(browser, `${url}/`, look)
    const { page } = tab
    await page.getByText('Recording', { exact: true }).waitFor()
    assert.equal(await page.evaluate(SIDEWAYS), 0, `${look.size} scrolls sideways`)
    await page.getByRole('button', { name: 'Save what happened' }).click()
    const dialog = page.getByRole('dialog', { name: 'Save what happened' })
    await dialog.getByRole('checkbox', { name: 'Replace these names' }).setChecked(isReplaced)
    await dialog.getByText('The file has the part of every node').waitFor()
    await tab.assertAccessible(`the dialog, ${look.colors}`)
    const coming = page.waitForEvent('download')
    await dialog.getByRole('link', { name: 'Save' }).click()
    assert.equal((await coming).suggestedFilename(), `${stored}-${RECORD}.recording`)
    const file = await (await coming).createReadStream()
    const chunks: Buffer[] = []
    for await (const bytes of file) chunks.push(bytes as Buffer)
    const { missing, parts } = await readRecording(new Blob(chunks).stream())
    assert.deepEqual([missing, parts.length], [[], nodes])
    assert.equal(JSON.stringify(parts).includes(text), !isReplaced)
    await dialog.waitFor({ state: 'detached' })
    await tab.assertSound()
  }
}

test('the music page downloads a replayable trace of all Raft nodes, and says if a dead node’s part is missing', async () => {
  await using cluster = await RaftCluster.start({ env: { ...NO_ELECTIONS, RECORD } })
  const leader = await cluster.leader()
  await leader.add('a-song')
  await saves(leader.url, 5, 'a-song', 'music')

  const dead = cluster.nodes.find((node) => node !== leader)
  await dead?.child.end('SIGKILL')
  await using tab = await Tab.open(browser, `${leader.url}/`)
  await tab.page.getByRole('button', { name: 'Save what happened' }).click()
  await tab.page.getByText(`The part of node ${dead?.id} is missing`).waitFor()
  dead?.child.start()
  await tab.page.getByText('The file has the part of every node').waitFor()

  // This cluster has no `npm start`, so the test gives its answers.
  const json = { missing: [], fromFolder: ['2'], control: true }
  await tab.page.route(/show=missing/, (route) => route.fulfill({ json }))
  await tab.page.route('**/nodes/2/start', (route) => route.fulfill({ json: {} }))
  const started = tab.page.waitForRequest('**/nodes/2/start')
  await tab.page.getByRole('dialog').getByRole('button', { name: 'Start node 2' }).click()
  assert.equal((await started).method(), 'POST')
})

test('the picture page downloads a replayable trace of the coordinator and all participants', async () => {
  await using cluster = await PictureCluster.start({ env: { ...PATIENT, RECORD } })
  await cluster.upload('a-picture.png', plain(1))
  await saves(cluster.url, 4, 'a-picture.png', 'pictures')
})
