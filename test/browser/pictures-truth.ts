// Holds the page of the pictures against the participants. A seed mixes changes with faults, and then the cluster is healed.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { foundIn, tracePath } from '../../common/sequence/trace.ts'
import { Random } from '../../lab/world/random.ts'
import type { PictureTraceEvent } from '../../picture-2pc/diagram/events.ts'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { fullClient } from '../../picture-2pc/test/grpc-clients.ts'
import { eventually } from '../support/child.ts'
import { PARTICIPANTS, PicturesPage } from './pictures-page.ts'
import { plain } from './png.ts'
import { OFFLINE, openBrowser } from './tab.ts'

const NAMES = ['a.png', 'b.png', 'é.png', 'd d.png'] as const
const STEPS_PER_ROUND = 10
const HEALED_MS = 60_000

export async function holdAgainstTruth(seed: number, steps: number): Promise<string> {
  console.log(`To run it again: SEED=${seed} npm run test:browser -- pictures-truth`)
  const env = { FAULTS: 'true', VOTE_TIMEOUT_MS: '1500' }
  await using cluster = await PictureCluster.start({ env })
  await using browser = await openBrowser()
  for (const name of NAMES) await cluster.upload(name, plain(0))
  await using pictures = await PicturesPage.open(browser, cluster.url)
  pictures.tab.expect(OFFLINE)
  pictures.tab.expect(/status of (404|409|412|50[034])/)
  const play = new Play(new Random(seed, 'pictures'), cluster, pictures)
  await pictures.ended('upload', NAMES[0], 'committed')
  for (let step = 1; step <= steps; step += 1) {
    console.log(`${step}: ${await play.step()}`)
    if (step % STEPS_PER_ROUND !== 0 && step < steps) continue
    await play.heal()
    const agrees = async (see: (differences: unknown) => void) => {
      const differences = await differencesOf(cluster, pictures)
      see(differences)
      if (differences.length > 0) await sleep(500)
      return differences.length === 0
    }
    await eventually(`the page agrees with the participants after step ${step}`, agrees, HEALED_MS)
  }
  await pictures.tab.assertSound()
  const states = (await cardsOf(pictures)).map(({ state }) => state)
  const count = (state: string) => states.filter((each) => each === state).length
  assert.ok(count('committed') > NAMES.length && count('aborted') > 0, `only ${states}`)
  return `${count('committed')} committed, ${count('aborted')} aborted, ${count('unknown')} unknown to all`
}

class Play {
  readonly #random: Random
  readonly #cluster: PictureCluster
  readonly #pictures: PicturesPage
  #pending: Promise<unknown>[] = []

  constructor(random: Random, cluster: PictureCluster, pictures: PicturesPage) {
    this.#random = random
    this.#cluster = cluster
    this.#pictures = pictures
  }

  /** Begins something, and says what. It does not wait for the end, so that faults hit open transactions. */
  async step(): Promise<string> {
    const [random, cluster, { page }] = [this.#random, this.#cluster, this.#pictures]
    const [name, bytes] = [random.pick(NAMES), plain(random.pick([0, 50, 100]))]
    const [node, child] = [random.any(PARTICIPANTS) ?? '', random.any(cluster.all) ?? assert.fail()]
    const path = encodeURIComponent(name)
    const cutOff = [...PARTICIPANTS.filter((each) => each !== node), 'http-node1']
    const tile = this.#pictures.picture(name)
    const soon = { timeout: 1500 }
    const kill = async (victim = child) => victim.running && (await victim.end('SIGKILL'))
    const changes = {
      [`upload ${name}`]: () => cluster.upload(name, bytes),
      [`like ${name}`]: () => cluster.like(name),
      [`delete ${name}`]: () => cluster.deleteEverywhere(name),
      [`upload ${name} to ${node}`]: () => cluster.upload(name, bytes, node),
      [`delete ${name} from ${node}`]: () =>
        cluster.request('DELETE', `/delete/${path}?node=${node}`),
      [`the page uploads ${name}`]: () =>
        page
          .getByTestId('file-input')
          .setInputFiles({ name, mimeType: 'image/png', buffer: bytes }),
      [`the page likes ${name}`]: () => tile.getByRole('button', { name: /^Like/ }).click(soon),
      [`the page deletes ${name}`]: async () => {
        await tile.getByRole('button', { name: /^Delete/ }).click(soon)
        await page.getByRole('button', { name: 'Delete from all nodes' }).click()
      },
    }
    const faults = {
      [`kill ${child.name}`]: () => kill(),
      [`pause ${child.name}`]: async () => child.signal('SIGSTOP'),
      [`cut off ${node}`]: () => this.#cut(node, cutOff),
      'start and resume all': async () => this.#revive(),
      [`pause ${node}, like ${name}, kill the coordinator`]: async () => {
        cluster.participant(node).signal('SIGSTOP')
        this.#pending.push(cluster.like(name).catch(() => null))
        await sleep(300)
        await kill(cluster.coordinator)
      },
    }
    const [what, act] =
      random.any(Object.entries<() => Promise<unknown>>(random.chance(0.25) ? faults : changes)) ??
      assert.fail()
    // The page has no tile of a deleted picture, and a dead node refuses.
    const done = act().catch(() => null)
    this.#pending.push(done)
    if (/^(the page|kill|pause)/.test(what)) await done
    await sleep(random.pick([0, 20, 150, 600]))
    return what
  }

  async heal(): Promise<void> {
    const cluster = this.#cluster
    this.#revive()
    await Promise.all(this.#pending.splice(0))
    for (const node of PARTICIPANTS) {
      const isJoined = () =>
        this.#cut(node, []).then(
          ({ status }) => status === 200,
          () => false,
        )
      await eventually(`${node} is joined again`, isJoined, HEALED_MS)
    }
    await cluster.ready()
    await eventually('nothing is in doubt', async () => (await cluster.inDoubt()) === 0, HEALED_MS)
  }

  #cut(node: string, from: readonly string[]) {
    return this.#cluster.request('POST', `/nodes/${node}/cut?from=${from.join(',')}`)
  }

  #revive(): void {
    for (const child of this.#cluster.all) {
      if (child.running) child.signal('SIGCONT')
      else child.start()
    }
  }
}

function cardsOf(pictures: PicturesPage): Promise<{ id: string; state: string }[]> {
  return pictures
    .transaction()
    .evaluateAll((all) => all.map(({ dataset }) => ({ id: dataset.id, state: dataset.state })))
}

async function differencesOf(cluster: PictureCluster, pictures: PicturesPage): Promise<string[]> {
  const { page } = pictures
  const differences: string[] = []
  const open = ['queued', 'sending', 'waiting', 'held'].map((state) => `[data-state=${state}]`)
  const sending = page.locator(`[data-testid=batch], [data-testid=request]:is(${open})`)
  if ((await sending.count()) > 0) differences.push('a change of the page has not ended')
  const shown: string[] = await page.getByTestId('picture').evaluateAll((all) =>
    all.map((tile) => {
      const held = [...tile.querySelectorAll('[data-testid=badge]')].map(
        (each) => each.dataset.held,
      )
      return `${tile.dataset.name} ${held} ${tile.querySelector('[data-testid=likes]').textContent}`
    }),
  )
  const [tiles, stored] = [shown, await storedIn(cluster)].map((all) => all.toSorted().join('; '))
  if (tiles !== stored) differences.push(`the tiles are ${tiles}, and not ${stored}`)
  if ((await page.getByTestId('lock').count()) > 0) differences.push('a node is shown in doubt')
  // A commit is sent to every participant until it has acknowledged it.
  const commits = cluster.participants
    .flatMap(({ lines }) => lines.filter((line) => line.includes('received RPC GlobalCommit')))
    .join()
  for (const { id, state } of await cardsOf(pictures)) {
    const truth = commits.includes(id) ? 'committed' : 'aborted'
    if (state === truth || (state === 'unknown' && !(await isDecisionKept(cluster, id)))) continue
    differences.push(`${id} is shown as ${state}, and is ${truth}`)
  }
  return differences
}

/** For each picture: its name, which participants hold it, and its likes. */
async function storedIn(cluster: PictureCluster): Promise<string[]> {
  const lists = await Promise.all(
    PARTICIPANTS.map(async (_, index) => {
      const client = fullClient(cluster, index)
      return client.unary('List', {}, { deadlineMs: 10_000 }).finally(() => client.close())
    }),
  )
  return NAMES.flatMap((name) => {
    const copies = lists.map(({ pictures }) => pictures[name])
    if (copies.every((copy) => copy === undefined)) return []
    const likes = Math.max(...copies.map((copy) => copy?.likes ?? 0))
    return `${name} ${copies.map((copy) => (copy === undefined ? 'no' : 'yes'))} ${likes}`
  })
}

/** If all that had learnt the decision were killed since, nobody can tell it. */
async function isDecisionKept(cluster: PictureCluster, id: string): Promise<boolean> {
  const { body } = await cluster.get(`/${tracePath('transaction', id)}`)
  const found = foundIn<PictureTraceEvent>(body) ?? assert.fail('no trace came')
  return 'events' in found && found.events.some(({ kind }) => kind === 'decided')
}
