// The gallery shows `/thumbnail`, and the viewer `/picture`. A browser must draw the same of both.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { oddPictures } from '../../picture-2pc/test/odd-pictures.ts'
import { NEEDS_SHARP } from '../../picture-2pc/test/photos.ts'
import { PATIENT } from './pictures-page.ts'
import { openBrowser } from './tab.ts'

/** What the compression of a thumbnail may change of a colour, of 255. */
const TOLERANCE = 8

/** The size of an image, and the colours in the middles of its six squares. */
const drawn = (url: string) => `new Promise((resolve, reject) => {
  const image = Object.assign(new Image(), { src: '${url}', onerror: () => reject(new Error('${url}')) })
  image.onload = () => {
    const canvas = Object.assign(new OffscreenCanvas(3, 2).getContext('2d'), { imageSmoothingEnabled: false })
    canvas.drawImage(image, 0, 0, 3, 2)
    resolve([image.naturalWidth, image.naturalHeight, ...canvas.getImageData(0, 0, 3, 2).data])
  }
})`

test(
  'in a browser, thumbnails look like their originals, even with unusual gamma, colour profiles or orientation',
  NEEDS_SHARP,
  async (t) => {
    await using cluster = await PictureCluster.start({ participants: 1, env: PATIENT })
    const browser = await openBrowser()
    t.after(() => browser.close())
    const page = await browser.newPage()
    await page.goto(`${cluster.url}/health`)
    const { matched, unmatched } = await oddPictures()
    for (const [name, bytes] of Object.entries({ ...matched, ...unmatched })) {
      await cluster.upload(name, bytes)
      const thumbnail: number[] = await page.evaluate(drawn(`/thumbnail/${name}`))
      const picture: number[] = await page.evaluate(drawn(`/picture/${name}`))
      const isAlike = picture.every(
        (value, at) => Math.abs(value - (thumbnail[at] ?? 0)) <= TOLERANCE,
      )
      assert.ok(isAlike, `${name}: ${thumbnail} and ${picture}`)
    }
  },
)
