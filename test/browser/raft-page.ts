import assert from 'node:assert/strict'
import type { Browser, Locator } from 'playwright-core'
import type { Node } from '../../music-raft/test/cluster.ts'
import type { Track__Output } from '../../protos/types/queue/Track.ts'
import { eventually } from '../support/child.ts'
import { SIDEWAYS } from './in-page.ts'
import { attribute } from './selector.ts'
import { Tab, type TabOptions } from './tab.ts'

/** The two screens with the least room, one in each theme. */
export const SCREENS = [
  { size: 'small', colors: 'light' },
  { size: 'phone', colors: 'dark' },
] as const

export async function votesOf(node: Node, id: string): Promise<number> {
  return (await node.call<Track__Output>('queue', 'GetMetadata', { id })).reply.votes
}

/** The page of a Raft node, as a person uses it. */
export class RaftPage implements AsyncDisposable {
  readonly tab: Tab

  private constructor(tab: Tab) {
    this.tab = tab
  }

  /** Opens the page of this node, or at this address, and waits until it is live. */
  static async open(
    browser: Browser,
    at: Node | string,
    options: TabOptions = {},
  ): Promise<RaftPage> {
    const url = typeof at === 'string' ? at : `http://127.0.0.1:${at.httpPort}/`
    const opened = new RaftPage(await Tab.open(browser, url, options))
    await opened.connected('live')
    return opened
  }

  get page() {
    return this.tab.page
  }

  async connected(state: 'live' | 'connecting' | 'lost'): Promise<void> {
    await this.page.locator(`[data-testid=connection][data-state=${state}]`).waitFor()
  }

  node({ id }: Node, more = ''): Locator {
    return this.page.locator(`[data-testid=node-${id}]${more}`)
  }

  /** How many nodes the page hears, as it says itself. */
  async heard(): Promise<number> {
    return this.page.locator('[data-testid^=node-][data-knowledge=live]').count()
  }

  /** Looks through the list of events, the newest first, until it finds such a line. */
  async happened(kind: string, node: Node, words: RegExp): Promise<void> {
    const list = this.page.getByRole('region', { name: 'What happened, newest first' })
    const line = list
      .locator(`[data-kind=${kind}]`)
      .filter({ hasText: `Node ${node.id}` })
      .filter({ hasText: words })
    let top = 0
    await eventually(`it is told that ${kind} ${words} at node ${node.id}`, async (see) => {
      if (see(await line.count()) > 0) return true
      const height = see(await list.evaluate((each) => each.scrollHeight))
      top = top > height ? 0 : top + 200
      await list.evaluate((each, to) => each.scrollTo(0, to), top)
      return false
    })
  }

  async show(tab: 'Cluster' | 'Queue' | 'Members'): Promise<void> {
    await this.page.getByRole('tab', { name: tab }).click()
  }

  track(id: string): Locator {
    return this.page.locator(`[data-testid=track][data-track=${attribute(id)}]`)
  }

  /** Waits as long as a person needs to see that rows have moved. An earlier click counts for the row that was there. */
  async noticed(): Promise<void> {
    await this.page.waitForTimeout(450)
  }

  /** The ids of the queue in the order shown. */
  async queue(): Promise<readonly string[]> {
    return this.page
      .getByTestId('track')
      .evaluateAll((all) => all.map((track) => track.getAttribute('data-track') ?? ''))
  }

  async add({ id = '', title = '', artist = '', length = '1:40' }): Promise<void> {
    const form = this.page.getByTestId('add-form')
    if (id !== '') {
      if ((await form.getByLabel('Id').count()) === 0) {
        await form.getByRole('button', { name: 'Set an id' }).click()
      }
      await form.getByLabel('Id').fill(id)
    }
    await form.getByLabel('Title').fill(title)
    await form.getByLabel('Artist').fill(artist)
    await form.getByLabel('Length').fill(length)
    await form.getByRole('button', { name: 'Add' }).click()
  }

  async remove(id: string): Promise<void> {
    await this.noticed()
    await this.track(id).getByRole('button', { name: 'Remove' }).click()
    await this.page.getByRole('dialog').getByRole('button', { name: 'Remove' }).click()
  }

  /** Drags a file over the page and drops it. */
  async drop(name: string, text: string): Promise<void> {
    const dataTransfer = await this.page.evaluateHandle(`{
      const transfer = new DataTransfer()
      transfer.items.add(new File([${JSON.stringify(text)}], ${JSON.stringify(name)}))
      transfer
    }`)
    await this.page.dispatchEvent('main', 'dragover', { dataTransfer })
    await this.page.getByText(/^Drop a playlist/).waitFor()
    await this.page.dispatchEvent('main', 'drop', { dataTransfer })
  }

  async assertInFirstScreen(part: Locator): Promise<void> {
    await this.page.evaluate('scrollTo(0, 0)')
    const box = await part.boundingBox()
    const height = this.page.viewportSize()?.height ?? 0
    assert.ok(box !== null && box.y + box.height <= height, `${part}: ${JSON.stringify(box)}`)
  }

  /** Fails if axe finds something serious, if the page is too wide, or if anything went wrong in it. */
  async assertLooksRight(what: string): Promise<void> {
    await this.tab.assertAccessible(what)
    assert.equal(await this.page.evaluate(SIDEWAYS), 0, `${what} scrolls sideways`)
    await this.tab.assertSound()
  }

  /** Waits until each change that this page asked for has been answered. */
  async settled(): Promise<void> {
    const changes = this.page.getByRole('region', { name: 'Your changes' })
    await changes.getByText('each takes effect once').waitFor()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.tab[Symbol.asyncDispose]()
  }
}
