import assert from 'node:assert/strict'
import type { Browser, Locator } from 'playwright-core'
import { eventually } from '../support/child.ts'
import { middleOf, notTaken, type Point } from './hand.ts'
import { plain } from './png.ts'
import { attribute } from './selector.ts'
import { Tab, type TabOptions } from './tab.ts'

/** One item of a lane. */
export interface Shown {
  /** `mark`, `arrow` or `bar`, and then the sentence of the item. */
  readonly what: string
  readonly x: number
}

/** A long timeout for votes, so that no transaction aborts only because the machine is busy. */
export const PATIENT = { VOTE_TIMEOUT_MS: '20000' }

export const PARTICIPANTS: readonly string[] = ['grpc-node1', 'grpc-node2', 'grpc-node3']

/** The page of pictures, as a person uses it. */
export class PicturesPage implements AsyncDisposable {
  readonly tab: Tab
  readonly url: string

  private constructor(tab: Tab, url: string) {
    this.tab = tab
    this.url = url
  }

  /** Opens it, at this fragment of its address, and waits until it is live. */
  static async open(
    browser: Browser,
    url: string,
    options: TabOptions = {},
    fragment = '',
  ): Promise<PicturesPage> {
    const opened = new PicturesPage(await Tab.open(browser, `${url}/${fragment}`, options), url)
    // A picture may be deleted while its thumbnail is being made.
    opened.tab.expect(/status of 404 .*\/thumbnail\//)
    await opened.connected('live')
    return opened
  }

  get page() {
    return this.tab.page
  }

  async connected(state: 'live' | 'lost'): Promise<void> {
    await this.page.locator(`[data-testid=connection][data-state=${state}]`).waitFor()
  }

  node(name: string, more = ''): Locator {
    return this.page.locator(`[data-testid=node][data-node=${name}]${more}`)
  }

  picture(name: string): Locator {
    return this.page.locator(`[data-testid=picture][data-name=${attribute(name)}]`)
  }

  /** The nodes that hold the picture, as the gallery says. */
  async holders(name: string): Promise<readonly string[]> {
    const badges = this.picture(name).locator('[data-testid=badge][data-held=yes]')
    const nodes = await badges.evaluateAll((all) =>
      all.map((badge) => badge.getAttribute('data-node') ?? ''),
    )
    return nodes.toSorted()
  }

  transaction(more = ''): Locator {
    return this.page.locator(`[data-testid=transaction]${more}`)
  }

  /** Chooses a file for all nodes, or for some, and waits until the page says how it ended. */
  async upload(name: string, nodes: readonly string[] = [], bytes = plain(name.length)) {
    const { page } = this
    if (nodes.length > 0) {
      await page.getByRole('tab', { name: 'Experiments' }).click()
      for (const node of PARTICIPANTS)
        await page.getByRole('checkbox', { name: node }).setChecked(nodes.includes(node))
    }
    await page
      .getByTestId('file-input')
      .setInputFiles({ name, mimeType: 'image/png', buffer: bytes })
    if (nodes.length > 0) await page.getByRole('tab', { name: 'Protocol' }).click()
    await this.picture(name).waitFor()
  }

  /** Waits until every tile in sight shows its picture. Returns how many they are. */
  async tilesInSight(): Promise<number> {
    const tiles = `[...document.querySelectorAll('[data-testid=picture]')].filter((tile) => {
      const [own, grid] = [tile, tile.closest('.long-list')].map((each) => each.getBoundingClientRect())
      return own.top < grid.bottom - 1 && own.bottom > grid.top + 1 && own.left < grid.right - 1
    })`
    const areLoaded = `${tiles}.length > 0 && ${tiles}.every((tile) => tile.querySelector('img.loaded'))`
    await this.tab.until('the tiles in sight are loaded', areLoaded)
    return this.page.evaluate(`${tiles}.length`)
  }

  /** Scrolls the heart to the lower edge of the grid, and waits until the page takes clicks there. */
  async lowestHeart(name: string): Promise<Point> {
    const heart = this.page.getByRole('button', { name: `Like ${name}` })
    await heart.evaluate((each) => each.scrollIntoView({ block: 'end' }))
    await this.page.waitForTimeout(500)
    return middleOf(heart)
  }

  /** Opens the dialog that asks whether to delete the picture by two-phase commit. */
  async delete(name: string): Promise<void> {
    const bin = this.picture(name).getByRole('button', { name: `Delete ${name} from all nodes` })
    const confirm = this.page.getByRole('dialog').getByRole('button', { name: 'Delete from all' })
    // If the tiles move just then, the page says that it has not taken the click. A person clicks again.
    await eventually('the page takes the click', async () => {
      await bin.click()
      await confirm.or(notTaken(this.page)).first().waitFor()
      return confirm.isVisible()
    })
    await confirm.click()
  }

  /** Waits for a transaction on this picture to end in this way, and returns its id. */
  async ended(operation: string, name: string, state: string): Promise<string> {
    const which = `[data-operation=${operation}][data-filename=${attribute(name)}]`
    const newest = this.transaction(`${which}[data-state=${state}]`).first()
    await newest.waitFor()
    const id = await newest.getAttribute('data-id')
    assert.ok(id !== null && id !== '')
    return id
  }

  /** All items that are drawn for a transaction. */
  async swimlane(id: string): Promise<readonly Shown[]> {
    const found = this.transaction(`[data-id="${id}"]`).locator('svg g[aria-label]')
    return found.evaluateAll((all) =>
      all.map((one) => ({
        what: `${one.classList[0]}: ${one.ariaLabel}`,
        x: Number(one.dataset.x),
      })),
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.tab[Symbol.asyncDispose]()
  }
}
