// npm run screenshots: prepares both clusters so that there is something to see, and takes the pictures of the pages
// that the documents show.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { buildPages } from '../pages.ts'
import { openBrowser, Tab } from '../tab.ts'
import { deleteScenario } from './delete.ts'
import { labScenario } from './lab.ts'
import { picturesScenario } from './pictures.ts'
import { raftScenario } from './raft.ts'
import type { Scenario, Studio } from './scenario.ts'

const OUT = join(import.meta.dirname, '../../../../docs/screenshots')

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  delete: deleteScenario,
  lab: labScenario,
  pictures: picturesScenario,
  raft: raftScenario,
}

/** Resolves when the page is at the top and drawn there. Parts out of sight are not drawn. */
const AT_THE_TOP = `new Promise((resolve) => {
  scrollTo(0, 0)
  setTimeout(() => requestAnimationFrame(() => requestAnimationFrame(resolve)), 600)
})`

const words = process.argv.slice(2)
await main()

async function main(): Promise<void> {
  buildPages()
  mkdirSync(OUT, { recursive: true })
  const browser = await openBrowser()
  try {
    for (const [name, scenario] of Object.entries(SCENARIOS)) {
      if (words.length === 0 || words.includes(name)) await take(browser, scenario)
    }
  } finally {
    await browser.close()
  }
}

async function take(browser: Browser, scenario: Scenario): Promise<void> {
  const tabs: Tab[] = []
  const open: Studio['open'] = async (url, colors = 'light') => {
    const tab = await Tab.open(browser, url, { size: 'poster', colors })
    tabs.push(tab)
    return tab
  }
  const shoot: Studio['shoot'] = async ({ page }, name) => {
    await page.evaluate(AT_THE_TOP)
    await page.screenshot({ path: join(OUT, `${name}.png`) })
  }
  try {
    await scenario({ browser, folder: OUT, open, shoot })
  } finally {
    for (const tab of tabs) await tab[Symbol.asyncDispose]()
  }
}
