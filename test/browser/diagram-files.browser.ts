// What leaves the project as a file: the real Mermaid and a real browser must read it, and show names as text.
import assert from 'node:assert/strict'
import { execSync } from 'node:child_process'
import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { toMermaid } from '../../common/sequence/mermaid.ts'
import { toSvg } from '../../common/sequence/svg.ts'
import { HOSTILE_NAMES, sequenceWith } from '../../common/sequence/test/hostile.ts'
import { printable } from '../../common/sequence/words.ts'
import { openBrowser } from './tab.ts'

/** Mermaid is large, so `npm ci` leaves it out. The first run of this test downloads it. */
const MERMAID = process.env['MERMAID'] ?? '11.12.0'

function mermaidScript(): string {
  const cache = join(import.meta.dirname, '../../../node_modules/.cache', `mermaid-${MERMAID}`)
  const script = 'package/dist/mermaid.min.js'
  if (!existsSync(join(cache, script))) {
    mkdirSync(cache, { recursive: true })
    const fetch = `npm pack --silent mermaid@${MERMAID} && tar -xzf mermaid-${MERMAID}.tgz ${script}`
    execSync(fetch, { cwd: cache, timeout: 120_000 })
  }
  return join(cache, script)
}

let browser: Browser
before(async () => {
  browser = await openBrowser()
})
after(() => browser?.close())

/** How often the name stands in a text whose lines may be wrapped. */
function countIn(text: unknown, name: string): number {
  const packed = (words: string) => words.replace(/\s/g, '')
  return packed(String(text)).split(packed(printable(name))).length - 1
}

test('the real Mermaid draws the diagram, and shows hostile names as they are', async () => {
  const page = await browser.newPage()
  await page.addScriptTag({ path: mermaidScript() })
  const draw = (source: string) =>
    page.evaluate(`mermaid.render('drawn', ${JSON.stringify(source)}).then(({ svg }) => {
      const { body } = new DOMParser().parseFromString(svg, 'text/html')
      const texts = [...body.querySelectorAll('text')].map((each) => each.textContent).join('')
      return { texts, arrows: body.querySelectorAll('[class^=messageLine]').length }
    })`) as Promise<{ texts: string; arrows: number }>
  await assert.rejects(draw('sequenceDiagram\n a->>b: one; two'), /Parse error/)
  for (const name of HOSTILE_NAMES) {
    const { texts, arrows } = await draw(toMermaid(sequenceWith(name)))
    assert.equal(arrows, 4, name)
    assert.equal(countIn(texts, name), 7, `${name} in ${texts}`)
  }
})

test('the SVG is well-formed XML, shows hostile names as they are, and no text leaves the figure', async () => {
  const page = await browser.newPage()
  for (const name of [...HOSTILE_NAMES, 'W'.repeat(200)]) {
    const svg = Buffer.from(toSvg(sequenceWith(name))).toString('base64')
    await page.goto(`data:image/svg+xml;base64,${svg}`)
    assert.equal(await page.locator('parsererror, script, img').count(), 0)
    assert.equal(countIn((await page.locator('text').allTextContents()).join(''), name), 7, name)
    const outside = `[...document.querySelectorAll('text')].filter((text) =>
      text.getBoundingClientRect().right > document.documentElement.width.baseVal.value).length`
    assert.equal(await page.evaluate(outside), 0, name)
  }
})
