import { execFileSync } from 'node:child_process'
import { mkdir, readdir, readFile, rename, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { mountDisk, type SmallDisk } from '../support/disk-mount.ts'
import { MUSIC_NODES, PICTURE_NODES, type Situation, type Trouble } from '../support/situations.ts'
import { changeByte, damageLogs, emptyDisk, replaceDisk } from './disks.ts'
import { GOSSIP_ROUNDS_MS, untilIdle } from './idle.ts'
import type { Installation } from './installation.ts'

/** A node must be stopped to get such a disk. All other harm is done under its running process. */
const REPLACED = ['empty', 'old-copy', 'foreign', 'read-only', 'mounted-late']
/** These take a disk away from under its process. */
const TAKEN = /^(deleted|mounted-late|swapped-)/
/** After this time the nodes have met. */
const SETTLE_MS = 4000

/** The folders with a disk for each node. */
export interface SpareDisks {
  readonly copies: string
  readonly foreign: string
}

/** Brings a situation about with real processes, as the models of both halves define it, and undoes what only a person can. */
export class Troubles implements AsyncDisposable {
  readonly #at: Installation
  readonly #situation: Situation
  readonly #smallDisks = new Map<string, SmallDisk>()
  readonly #readOnly = new Set<string>()
  readonly #paused = new Map<string, number>()

  constructor(at: Installation, situation: Situation) {
    this.#at = at
    this.#situation = situation
  }

  nodesWith(matches: (trouble: Trouble) => boolean): readonly string[] {
    return Object.entries(this.#situation).flatMap(([node, it]) => (matches(it) ? [node] : []))
  }

  /** Before the first start: gives each node whose disk will be full a file system of its own. */
  async prepare(): Promise<void> {
    for (const node of this.nodesWith(({ disk }) => disk === 'full')) {
      const small = await mountDisk(64)
      this.#smallDisks.set(node, small)
      await mkdir(join(small.path, node))
      await symlink(join(small.path, node), this.#diskOf(node))
    }
  }

  async bringAbout(spare: SpareDisks): Promise<void> {
    const at = this.#at
    const cutOff = this.nodesWith(({ process }) => process === 'cut-off')
    const replaced = this.nodesWith(({ disk }) => REPLACED.includes(disk))
    const stopped = this.nodesWith(({ process }) => process === 'stopped')
    await at.cutOff(MUSIC_NODES, cutOff)
    await at.order('kill', [...replaced, ...stopped])
    for (const node of replaced) await this.#harm(node, spare)
    const again = replaced.filter((node) => !stopped.includes(node))
    await at.order(
      'start',
      again.filter((node) => node !== 'http-node1'),
    )
    await at.order(
      'start',
      again.filter((node) => node === 'http-node1'),
    )
    await at.cutOff(MUSIC_NODES, cutOff)
    await sleep(SETTLE_MS)
    await at.cutOff(PICTURE_NODES, cutOff)
    for (const node of Object.keys(this.#situation)) await at.processOf(node) // before its lock file is deleted
    const hanging = this.nodesWith(({ process }) => process === 'hangs')
    for (const node of hanging) await this.#pause(node)
    const taken = this.nodesWith(({ disk, process }) => TAKEN.test(disk) && process !== 'stopped')
    if (taken.some((node) => MUSIC_NODES.includes(node))) await untilIdle(at, GOSSIP_ROUNDS_MS)
    for (const node of this.nodesWith(({ disk }) => !REPLACED.includes(disk))) {
      await this.#harm(node, spare)
    }
    for (const node of this.nodesWith(({ disk }) => disk === 'mounted-late')) {
      await emptyDisk(this.#diskOf(node))
      await rename(this.#unmounted(node), this.#diskOf(node))
    }
  }

  /** Does what a sentence of `doctor` or `repair` asks of a person. False: it asks for nothing that was done here. */
  async obey(sentence: string): Promise<boolean> {
    const named = Object.keys(this.#situation).filter((node) => sentence.includes(node))
    this.#at.transcript.push(`\n# by hand: ${sentence}\n`)
    if (/^Free /.test(sentence)) for (const node of named) this.#smallDisks.get(node)?.free()
    else if (/writable/.test(sentence)) for (const node of named) this.#makeWritable(node)
    else if (/reach/.test(sentence)) await this.#at.cutOff(nodesBeside(sentence), [])
    else if (/SIGCONT|resume/i.test(sentence)) for (const node of named) this.#resume(node)
    else return false
    return true
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const node of [...this.#paused.keys()]) this.#resume(node)
    await this.#at.stop()
    for (const node of [...this.#readOnly]) this.#makeWritable(node)
    for (const small of this.#smallDisks.values()) await small[Symbol.asyncDispose]()
  }

  async #harm(node: string, { copies, foreign }: SpareDisks): Promise<void> {
    const disk = this.#diskOf(node)
    switch (this.#situation[node]?.disk) {
      case 'empty':
      case 'deleted':
        return emptyDisk(disk)
      case 'mounted-late':
        return rename(disk, this.#unmounted(node))
      case 'swapped-damaged':
        await replaceDisk(disk, join(copies, node))
        return damageLogs(disk)
      case 'swapped-old-copy':
      case 'old-copy':
        return replaceDisk(disk, join(copies, node))
      case 'swapped-foreign':
      case 'foreign':
        return replaceDisk(disk, join(foreign, node))
      case 'damaged-log':
        return damageLogs(disk)
      case 'damaged-snapshot': {
        if (PICTURE_NODES.includes(node)) return writeFile(join(disk, 'checkpoint.json'), 'garbage')
        const folder = join(disk, (await readFile(join(disk, 'current'), 'utf8')).trim())
        return changeByte(await firstFile(folder, /^snapshot/))
      }
      case 'damaged-picture':
        return changeByte(await firstFile(join(disk, 'pictures'), /./))
      case 'read-only':
        execFileSync('mount', ['-o', 'bind,ro', disk, disk])
        this.#readOnly.add(node)
        return
      case 'full':
        return this.#smallDisks.get(node)?.fill()
      default:
    }
  }

  /** `votelab start` does not know of this, as it would not know of a real hang. */
  async #pause(node: string): Promise<void> {
    const pid = await this.#at.processOf(node)
    if (pid === null) return
    process.kill(pid, 'SIGSTOP')
    this.#paused.set(node, pid)
  }

  #resume(node: string): void {
    const pid = this.#paused.get(node)
    this.#paused.delete(node)
    try {
      if (pid !== undefined) process.kill(pid, 'SIGCONT')
    } catch {
      // The operator has ended it.
    }
  }

  #makeWritable(node: string): void {
    if (this.#readOnly.delete(node)) execFileSync('umount', ['--lazy', this.#diskOf(node)])
  }

  #unmounted(node: string): string {
    return join(this.#at.folder, `unmounted-${node}`)
  }

  #diskOf(node: string): string {
    return join(this.#at.data, node)
  }
}

/** The cluster that a sentence is about. */
function nodesBeside(sentence: string): readonly string[] {
  return /raft-node/.test(sentence) ? MUSIC_NODES : PICTURE_NODES
}

async function firstFile(folder: string, pattern: RegExp): Promise<string> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true })
  const found = entries.find((entry) => entry.isFile() && pattern.test(entry.name))
  if (found === undefined) throw new Error(`${folder} has no file like ${pattern}`)
  return join(found.parentPath, found.name)
}
