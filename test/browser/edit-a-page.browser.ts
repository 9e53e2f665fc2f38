import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Page } from 'playwright-core'
import { Installation } from '../drill/installation.ts'
import { copyOfSources, run } from '../working-copy.ts'
import { openBrowser, Tab } from './tab.ts'

/** Saves a new label for a button of the open page, and waits until the page shows it. */
async function relabel(copy: string, page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Upload five samples' }).waitFor()
  const file = join(copy, 'picture-2pc/web/view/Gallery.tsx')
  writeFileSync(file, readFileSync(file, 'utf8').replace('Upload five samples', 'Edited label'))
  await page.getByRole('button', { name: 'Edited label' }).waitFor({ timeout: 120_000 })
}

test('under npm run dev, an open page reloads after a save of one of its sources, and only then', async () => {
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
  await relabel(copy, tab.page)
})

test('npm run dev:web shows a saved change in an open page, which works with a cluster that runs already', async () => {
  const copy = copyOfSources()
  await using at = await Installation.create()
  await at.start('2pc')
  await using web = run(copy, 'scripts/dev-web.mjs', 'pictures', at.url('http-node1', ''))
  const address = /http:\/\/127\.0\.0\.1:\d+\//
  const [url = ''] = address.exec(await web.says(address)) ?? []
  await using browser = await openBrowser()
  await using tab = await Tab.open(browser, url)
  await relabel(copy, tab.page)
  await tab.page.getByRole('button', { name: 'Edited label' }).click()
  await tab.page.getByTestId('picture').nth(4).waitFor()
})
