import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { NEEDS_SHARP, photo, variant } from '../../picture-2pc/test/photos.ts'
import { eventually, type See } from '../support/child.ts'
import { PATIENT, PicturesPage } from './pictures-page.ts'
import { openBrowser } from './tab.ts'

const PHOTOS = 1000
/**
 * A thousand photos of camera size take 10 GB on three participants. So by default only the first screen and every tenth
 * photo have that size. With ALL_CAMERA_SIZE=1, all have.
 */
const hasCameraSize = (index: number) =>
  process.env['ALL_CAMERA_SIZE'] === '1' || index < 24 || index % 10 === 0

const nameOf = (index: number) => `IMG_${String(index).padStart(4, '0')}.jpg`

async function fill(cluster: PictureCluster): Promise<void> {
  const [wide, turned, small] = await Promise.all([
    photo(),
    photo({ width: 3000, height: 4000, isRotated: true }),
    photo({ width: 400, height: 300 }),
  ])
  const indexes = Array.from({ length: PHOTOS }).keys()
  const uploadSome = async () => {
    for (const index of indexes) {
      const bytes = hasCameraSize(index) ? (index % 3 === 0 ? turned : wide) : small
      assert.equal((await cluster.upload(nameOf(index), variant(bytes, index))).status, 200)
    }
  }
  await Promise.all(Array.from({ length: 8 }, uploadSome))
}

test(
  'with 1,000 photos, the gallery’s first screen loads less than 1 MB, and scrolling aborts no request',
  NEEDS_SHARP,
  async (t) => {
    await using cluster = await PictureCluster.start({ env: PATIENT })
    await fill(cluster)
    // From here on, votes have their usual timeout.
    await cluster.coordinator.end('SIGTERM')
    cluster.coordinator.start({ VOTE_TIMEOUT_MS: '2000' })
    await cluster.ready()
    await using browser = await openBrowser()
    for (const size of ['small', 'phone'] as const) {
      await using pictures = await PicturesPage.open(browser, cluster.url, { size }, '#gallery')
      const tiles = await pictures.tilesInSight()
      const bytes: number = await pictures.page.evaluate(`performance.getEntriesByType('resource')
      .filter(({ name }) => /\\/(thumbnail|picture)\\//.test(name))
      .reduce((sum, { transferSize }) => sum + transferSize, 0)`)
      t.diagnostic(`${size}: ${tiles} tiles, ${bytes} bytes`)
      assert.ok(
        tiles >= 15 && bytes > tiles * 5000 && bytes < 1_000_000,
        `${tiles} tiles, ${bytes} bytes`,
      )
    }

    await using pictures = await PicturesPage.open(
      browser,
      cluster.url,
      { size: 'small' },
      '#gallery',
    )
    const statuses: number[] = []
    let isScrolling = true
    const liking = (async () => {
      while (isScrolling) statuses.push((await cluster.like(nameOf(0))).status)
    })()
    try {
      await pictures.page.mouse.move(640, 400)
      const last = pictures.picture(nameOf(PHOTOS - 1)).locator('img.loaded')
      const scroll = async (see: See) => {
        await pictures.page.mouse.wheel(0, 700)
        return see(await last.count()) === 1
      }
      await eventually('the last photo is shown', scroll, 300_000)
    } finally {
      isScrolling = false
      await liking
    }
    t.diagnostic(`${statuses.length} transactions while scrolling`)
    assert.deepEqual([...new Set(statuses)], [200])

    await pictures.page.getByRole('searchbox', { name: 'Search pictures' }).fill('img_077')
    await pictures.picture(nameOf(0)).waitFor({ state: 'detached' })
    assert.equal(await pictures.tilesInSight(), 10)
    await pictures.tab.assertSound()

    await using linked = await PicturesPage.open(
      browser,
      cluster.url,
      {},
      `#gallery/${nameOf(900)}`,
    )
    await linked.page.getByText(/^901 of /).waitFor()
  },
)
