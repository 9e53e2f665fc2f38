import assert from 'node:assert/strict'
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Page } from 'playwright-core'
import { Installation } from '../drill/installation.ts'
import { eventually } from '../support/child.ts'
import { copyOfSources, run } from '../support/working-copy.ts'
import { openBrowser, Tab } from './tab.ts'

const HAS_STYLE = `getComputedStyle(document.body).getPropertyValue('--edited') !== ''`

/** Saves a new label for a button of the open page, and waits until the page shows it. */
async function relabel(copy: string, page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Upload five samples' }).waitFor()
  const file = join(copy, 'picture-2pc/web/view/Gallery.tsx')
  writeFileSync(file, readFileSync(file, 'utf8').replace('Upload five samples', 'Edited label'))
  await page.getByRole('button', { name: 'Edited label' }).waitFor({ timeout: 120_000 })
}

test('under npm run dev, an open page reloads after a save of one of its scripts, and only then', async () => {
  const copy = copyOfSources()
  await using at = await Installation.create()
  await using dev = run(copy, 'scripts/dev.mjs', '2pc', '--data', at.data)
  await dev.says(/Save a source file/)
  await using browser = await openBrowser()
  await using tab = await Tab.open(browser, at.url('http-node1', '/'))
  let loads = 0
  tab.page.on('load', () => (loads += 1))
  await sleep(3000) // it asks for a newer build once a second
  assert.equal(loads, 0)
  appendFileSync(join(copy, 'picture-2pc/web/style/changes.css'), 'body { --edited: yes }')
  await eventually('the saved style applies', () => tab.page.evaluate<boolean>(HAS_STYLE))
  assert.equal(loads, 0, 'styles are replaced without a reload')
  await relabel(copy, tab.page)
})

test('npm run dev:web shows a saved change in an open page, which works with a cluster that runs already', async () => {
  const copy = copyOfSources()
  await using at = await Installation.create()
  await at.start('2pc')
  // Whether this test or another program has the usual port, the next free one is taken.
  createServer()
    .on('error', () => undefined)
    .listen(5173, '127.0.0.1')
    .unref()
  await using web = run(copy, 'scripts/dev-web.mjs', 'pictures', at.url('http-node1', ''))
  const address = /http:\/\/127\.0\.0\.1:\d+\//
  const [url = ''] = address.exec(await web.says(address)) ?? []
  assert.match(url, /:517[4-9]\//)
  await using browser = await openBrowser()
  await using tab = await Tab.open(browser, url)
  await relabel(copy, tab.page)
  await tab.page.getByRole('button', { name: 'Edited label' }).click()
  await tab.page.getByTestId('picture').nth(4).waitFor()
})
