import { type LoadHook, register } from 'node:module'
import { isMainThread } from 'node:worker_threads'
import { edit, patched } from '../../lab/bugs/mutation.ts'
import { unbundled } from '../../test/support/unbundled.ts'

// Loaded with `--import`, before a node: makes of it what the next build could be. That one knows another kind
// of log entry, and writes it as soon as its cluster takes it.

const BUILD = new URL('../../', import.meta.url).href

const edits = [
  edit('music-raft/queue/command.ts', '[REPEAT]: 2,', '[REPEAT]: 2, QUEUE: 99,'),
  edit(
    'music-raft/shell/requests/proposer.ts',
    'async propose(write) {',
    `async propose(write) {
      if (write.command === 'ADD' && this.#deps.member.membership.allSupport('QUEUE')) {
        write = { ...write, command: 'QUEUE' }
      }`,
  ),
]

export const load: LoadHook = async (url, context, nextLoad) => {
  const loaded = await nextLoad(unbundled(url), context)
  const module = url.replace(BUILD, '').replace(/\.js$/, '.ts')
  const mine = edits.filter((each) => each.module === module)
  return mine.length === 0
    ? loaded
    : { ...loaded, source: mine.reduce(patched, String(loaded.source)) }
}

// Node runs hooks in a thread of their own, which loads this file too.
if (isMainThread) register(import.meta.url)
