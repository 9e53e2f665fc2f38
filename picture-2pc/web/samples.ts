import { toast } from '../../common/web/view/Toasts.tsx'
import balloons from '../../samples/balloons.png'
import boat from '../../samples/boat.png'
import city from '../../samples/city.png'
import demo from '../../samples/demo.png'
import mountains from '../../samples/mountains.png'
import { ask } from './requests.ts'

const SAMPLES = {
  'demo.png': demo,
  'mountains.png': mountains,
  'balloons.png': balloons,
  'boat.png': boat,
  'city.png': city,
}

/** Uploads the pictures that come with the page, each to all nodes, for a viewer who has none at hand. */
export async function uploadSamples(): Promise<void> {
  try {
    for (const [filename, url] of Object.entries(SAMPLES)) {
      const response = await fetch(new URL(url, import.meta.url))
      if (!response.ok) throw new Error(`status ${response.status}`)
      const file = new File([await response.blob()], filename)
      ask({ kind: 'upload', filename, nodes: null, file, seen: [] })
    }
  } catch (error) {
    toast(
      'bad',
      `The sample pictures cannot be read: ${error instanceof Error ? error.message : error}`,
    )
  }
}
