import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** Something that tunes V8 or a library, and only saves time or memory. */
export interface Trick {
  readonly name: string
  /** The files of a built checkout that are changed to take the trick out, and how. */
  readonly edit: readonly [files: readonly string[], pattern: RegExp, replacement: string]
}

/** `shipped` in test/support/child.ts takes the flags from the compose files. */
function flag(half: 'raft' | '2pc', name: string): Trick {
  return { name, edit: [[`docker-compose.${half}.yml`], new RegExp(` ${name}(=\\d+)?,`, 'g'), ''] }
}

/** The nodes run from these bundles, and not from the modules beside them. */
const MUSIC = ['dist/music-raft/server/main.js']
const PICTURES = ['dist/picture-2pc/coordinator/main.js', 'dist/picture-2pc/participant/main.js']

const COMPILE_EARLY: Trick = {
  name: 'compile-early.ts',
  edit: [[...MUSIC, ...PICTURES], /compileEarlyOnceBusy\(\);/, ''],
}

export const MUSIC_TRICKS: readonly Trick[] = [
  flag('raft', '--expose-gc'),
  flag('raft', '--no-allocation-site-pretenuring'),
  flag('raft', '--max-semi-space-size'),
  COMPILE_EARLY,
]

export const PICTURE_TRICKS: readonly Trick[] = [
  flag('2pc', '--expose-gc'),
  flag('2pc', '--initial-old-space-size'),
  {
    name: 'chunk-encoding.ts',
    edit: [PICTURES, /function withShortcut\((usual\d*), encode\d*\) \{/, '$& return $1;'],
  },
  COMPILE_EARLY,
]

/** Makes `folder` a copy of the built checkout `root` without the trick. Throws if the edit finds nothing to change. */
export function copyWithout(
  { edit: [files, pattern, replacement] }: Trick,
  root: string,
  folder: string,
): void {
  for (const copied of [
    'dist',
    'package.json',
    'docker-compose.2pc.yml',
    'docker-compose.raft.yml',
  ]) {
    cpSync(join(root, copied), join(folder, copied), { recursive: true })
  }
  for (const linked of ['node_modules', 'protos'])
    symlinkSync(join(root, linked), join(folder, linked))
  for (const file of files) {
    const before = readFileSync(join(folder, file), 'utf8')
    const after = before.replace(pattern, replacement)
    if (after === before) throw new Error(`${file} has nothing like ${pattern}`)
    writeFileSync(join(folder, file), after)
  }
}
