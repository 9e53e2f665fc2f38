import assert from 'node:assert/strict'
import { PictureCluster } from '../../../picture-2pc/test/cluster.ts'
import type { Studio } from './scenario.ts'
import { paint } from './scenes.ts'

/** Images load a few at a time, so this must hold for a while. */
const LOADED = `(async () => {
  for (let look = 0; look < 5; look += 1) {
    if (document.images.length === 0 || document.querySelector('img.loading')) return false
    await new Promise((resolve) => setTimeout(resolve, 200))
  }
  return true
})()`

/** Shows a gallery with likes, and the line that shows the vote on the latest one. */
export async function picturesScenario({ browser, open, shoot }: Studio): Promise<void> {
  await using cluster = await PictureCluster.start()
  const files = await paint(browser)
  const scenes = [...files.values()]
  for (const [name, bytes] of files) assert.equal((await cluster.upload(name, bytes)).status, 200)
  for (let at = 0; at < 36; at += 1) {
    const scene = scenes[(at * 4 + Math.floor(at / 9)) % scenes.length] ?? ''
    await cluster.upload(`IMG_${2040 + at}.jpg`, scene)
  }
  for (const at of [2040, 2040, 2040, 2047]) await cluster.like(`IMG_${at}.jpg`)
  const tab = await open(`${cluster.url}/#gallery`)
  await tab.page.getByRole('button', { name: 'Like IMG_2042.jpg' }).dispatchEvent('click')
  await tab.page.locator('[data-testid=request][data-state=committed]').waitFor()
  await tab.until('thumbnails are loaded', LOADED)
  await shoot(tab, 'pictures-gallery-light')
}
