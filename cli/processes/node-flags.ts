// The options of Node.js for the nodes. The compose files and the Dockerfile give the same. They only save memory and
// time (bench/README.md), so a node also works without them.

/** With this, a node collects the garbage of its start: see common/process/lifecycle.ts. */
const COLLECT_AFTER_START = '--expose-gc'

const MUSIC = [
  COLLECT_AFTER_START,
  // After a burst of calls, V8 would allocate all later ones in the old generation, where they are costly to collect.
  '--no-allocation-site-pretenuring',
  // Node 24 would keep twice as much room for new objects.
  '--max-semi-space-size=32',
]

const PICTURES = [
  COLLECT_AFTER_START,
  // The buffers of a photo count towards the limit of a small heap, and V8 would collect all of it again and again.
  '--initial-old-space-size=128',
]

/** As in the Dockerfile. With a malloc arena for each thread, glibc would keep the memory that V8 needed for the start. */
export const NODE_ENVIRONMENT = { MALLOC_ARENA_MAX: '1' }

/** `main`: the path of a node's program in the build. */
export function nodeFlagsFor(main: string): readonly string[] {
  return main.startsWith('picture-2pc/') ? PICTURES : MUSIC
}
