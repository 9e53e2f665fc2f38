import assert from 'node:assert/strict'
import { availableParallelism } from 'node:os'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { SIDEWAYS } from './in-page.ts'
import { PATIENT, PicturesPage } from './pictures-page.ts'
import { openBrowser } from './tab.ts'

let browser: Browser
let cluster: PictureCluster

before(async () => {
  ;[browser, cluster] = await Promise.all([openBrowser(), PictureCluster.start({ env: PATIENT })])
  await cluster.upload('kept.png', 'bytes')
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

const KINDS = ['Uploads', 'Searches', 'Likes', 'Downloads', 'Deletes']

/** Opens the dialog and starts the benchmark. */
async function measuring(pictures: PicturesPage) {
  await pictures.page.getByRole('tab', { name: 'Experiments' }).click()
  await pictures.page.getByRole('button', { name: 'Benchmark', exact: true }).click()
  const dialog = pictures.page.getByRole('dialog', { name: 'Benchmark' })
  await dialog.getByRole('button', { name: 'Start' }).click()
  return dialog
}

test('the in-browser benchmark shows throughput, latency and the server’s processor count, and deletes the pictures that it uploaded', async () => {
  await using pictures = await PicturesPage.open(browser, cluster.url, { size: 'phone' })
  pictures.tab.expect(/status of 415/) // kept.png does not contain a picture
  const dialog = await measuring(pictures)
  await dialog.getByRole('button', { name: 'Measure again' }).waitFor({ timeout: 120_000 })
  const rows = await dialog.getByTestId('benchmark-row').allInnerTexts()
  assert.equal(rows.length, KINDS.length)
  for (const [index, row] of rows.entries()) {
    assert.match(row, new RegExp(`^${KINDS[index]}\\s+[\\d.]+(\\s+[\\d.]+ m?s){2}$`))
  }
  const machine = await dialog.getByTestId('benchmark-machine').innerText()
  assert.match(machine, new RegExp(`http-node1 .*\\b${availableParallelism()} processor`))
  assert.ok(machine.includes(process.version))
  const { body } = await cluster.get('/list')
  assert.deepEqual(Object.keys(body), ['kept.png'])
  const { transactions } = (await cluster.get('/transactions?limit=1000')).body
  assert.equal((transactions as unknown[]).length, 1 + 3 * 60, 'what it says it measured it did')
  await pictures.tab.assertAccessible('the results')
  assert.equal(await pictures.page.evaluate(SIDEWAYS), 0)
  await pictures.tab.assertSound()
})

test('the in-browser benchmark deletes the pictures that it uploaded, even if the user stops it early', async () => {
  await using pictures = await PicturesPage.open(browser, cluster.url)
  pictures.tab.expect(/status of 415/) // kept.png does not contain a picture
  const dialog = await measuring(pictures)
  await dialog.getByText(/^Uploads: [1-9]/).waitFor()
  await dialog.getByRole('button', { name: 'Stop' }).click()
  await dialog.getByRole('button', { name: 'Measure again' }).waitFor({ timeout: 120_000 })
  assert.deepEqual(Object.keys((await cluster.get('/list')).body), ['kept.png'])
  await pictures.tab.assertSound()
})
