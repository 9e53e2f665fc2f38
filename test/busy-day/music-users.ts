import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { restoreBackup } from '../../music-raft/operator/command.ts'
import { listedTrack } from '../../music-raft/queue/test/tracks.ts'
import { readRaftConfig } from '../../music-raft/server/config.ts'
import { LONG_TIMEOUTS, type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import type { QueueList__Output } from '../../protos/types/queue/QueueList.ts'
import type { Track__Output } from '../../protos/types/queue/Track.ts'
import { HttpClient } from './http-client.ts'
import { anyOf, DEADLINE_MS, type Group, times } from './tally.ts'

const CLI = join(import.meta.dirname, '../../music-raft/client/cli.js')
const CALL = { deadlineMs: DEADLINE_MS }
/** The songs that are queued when the day begins, and get the votes. */
const FAVOURITES = times(20, (index) => `favourite-${index}`)
const VOTER_PAUSE_MS = 300

/** What a queue must hold at least. */
interface Acknowledged {
  readonly songs: number
  readonly votes: ReadonlyMap<string, number>
}

function song(index: number): Track__Output {
  const [title, artist] = [`Song ${index}`, `Artist ${index % 700}`]
  return listedTrack({
    id: `song-${index}`,
    title,
    artist,
    votes: 0,
    duration: 120 + (index % 200),
  })
}

async function page(node: Node, request: object): Promise<QueueList__Output> {
  return (await node.call<QueueList__Output>('queue', 'GetQueue', request, CALL)).reply
}

/** The users of the music queue: one loads a list, others vote, and one takes a backup. */
export class MusicUsers implements AsyncDisposable {
  readonly #cluster: RaftCluster
  readonly #songs: number
  readonly #http: readonly HttpClient[]
  readonly #requestedVotes = new Map<string, number>()
  readonly #votes = new Map<string, number>()
  #isLoadOver = false

  constructor(cluster: RaftCluster, songs: number) {
    this.#cluster = cluster
    this.#songs = songs
    this.#http = cluster.nodes.map(({ url }) => new HttpClient(url))
  }

  async stock(): Promise<void> {
    for (const id of FAVOURITES) await this.#cluster.node(1).add(id, CALL)
  }

  /** At each node, one votes over gRPC and one over HTTP. */
  groups(): Group[] {
    const overGrpc = this.#cluster.nodes.map((node) =>
      this.#voter(async (vote) => {
        return (await node.call<{ code: string }>('queue', 'VoteTrack', vote, CALL)).reply
      }),
    )
    const headers = { 'content-type': 'application/json' }
    const overHttp = this.#http.map((http) =>
      this.#voter((vote) =>
        http.json('/api/queue/VoteTrack', { method: 'POST', headers, body: JSON.stringify(vote) }),
      ),
    )
    return [{ name: 'vote', pauseMs: VOTER_PAUSE_MS, clients: [...overGrpc, ...overHttp] }]
  }

  #voter(send: (vote: object) => Promise<{ code: string }>) {
    return async () => {
      const id = anyOf(FAVOURITES)
      this.#requestedVotes.set(id, (this.#requestedVotes.get(id) ?? 0) + 1)
      assert.equal((await send({ id, up: true })).code, 'APPLIED')
      this.#votes.set(id, (this.#votes.get(id) ?? 0) + 1)
    }
  }

  /** Loads the songs with the command line. */
  async load(): Promise<void> {
    try {
      const file = join(this.#cluster.folder, 'songs.csv')
      const rows = times(this.#songs, song).map(
        ({ id, title, artist, duration }) => `${id},${title},${artist},${duration}\n`,
      )
      await writeFile(file, `id,title,artist,duration\n${rows.join('')}`)
      const endpoints = this.#cluster.nodes.map(({ port }) => `127.0.0.1:${port}`).join(',')
      const words = [CLI, '--endpoints', endpoints, 'load', file]
      await promisify(execFile)(process.execPath, words, { maxBuffer: 64 * 1024 * 1024 })
    } finally {
      this.#isLoadOver = true
    }
  }

  /** Takes a backup when half of the songs are loaded. Returns its check, which restores it into a new cluster. */
  async backup(): Promise<() => Promise<void>> {
    let songs = 0
    while (songs < this.#songs / 2 && !this.#isLoadOver) {
      await sleep(200)
      songs = (await page(this.#cluster.node(1), { limit: 1 })).total - FAVOURITES.length
    }
    const before = { songs, votes: new Map(this.#votes) }
    const { bytes } = await anyOf(this.#http).read('/backup')
    return async () => {
      await using restored = await RaftCluster.create({ size: 1, env: LONG_TIMEOUTS })
      const { child } = restored.node(1)
      const config = readRaftConfig(child.environment)
      await restoreBackup(config, Readable.from([bytes]), { out: () => undefined })
      child.start()
      await this.#check(await restored.leader(), before)
    }
  }

  /** All nodes must hold the same, with every song and every vote. */
  async checkQueue(): Promise<void> {
    await this.#cluster.agree()
    await this.#check(this.#cluster.node(1), { songs: this.#songs, votes: this.#votes })
  }

  async #check(node: Node, least: Acknowledged): Promise<void> {
    let tracks: Track__Output[] = []
    for (let more = true; more; ) {
      const next = await page(node, { offset: tracks.length })
      tracks = tracks.concat(next.queue)
      more = next.more
    }
    const songs = tracks.filter(({ id }) => !FAVOURITES.includes(id))
    assert.ok(
      least.songs <= songs.length && songs.length <= this.#songs,
      `${songs.length} songs are queued, not ${least.songs} to ${this.#songs}`,
    )
    for (const [index, track] of songs.entries()) assert.deepEqual(track, song(index))
    for (const id of FAVOURITES) {
      const votes = tracks.find((track) => track.id === id)?.votes ?? -1
      const [from, to] = [least.votes.get(id) ?? 0, this.#requestedVotes.get(id) ?? 0]
      assert.ok(from <= votes && votes <= to, `${id} has ${votes} votes, not ${from} to ${to}`)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#http.map((client) => client.close()))
  }
}
