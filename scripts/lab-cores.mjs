// The lab can switch on known bugs. For each of them its page needs another copy of the protocol code, with the same
// patch that `npm run repro` puts in. This plugin for Vite makes these copies.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative, sep } from 'node:path'
import { pathToFileURL } from 'node:url'

const root = join(import.meta.dirname, '..')
const VIRTUAL = 'virtual:broken-cores'
const BUG = '?bug='

/** The protocols: the name under which each is exported, and the folder that its bugs are in. */
const CORES = {
  RaftNode: 'music-raft/raft/node.ts',
  Coordinator: 'picture-2pc/protocol/coordinator.ts',
  Participant: 'picture-2pc/protocol/participant.ts',
}

export function brokenCores() {
  let bugs = []
  /** Patches that were not put into any module yet. */
  let open = new Set()
  let patched
  /** The patches are written for compiled code, so this compiles the sources first. */
  let compiled = ''
  return {
    name: 'broken-cores',
    // This must run before Vite looks for the files itself.
    enforce: 'pre',
    async buildStart() {
      // Vite names a file by its real path, and on macOS the temporary folder is behind a link.
      compiled = realpathSync.native(mkdtempSync(join(tmpdir(), 'lab-cores-')))
      writeFileSync(join(compiled, 'package.json'), '{ "type": "module" }')
      const tsc = join(root, 'node_modules/typescript/bin/tsc')
      const config = join(root, 'lab/tsconfig.cores.json')
      const { status } = spawnSync(process.execPath, [tsc, '-p', config, '--outDir', compiled], {
        stdio: 'inherit',
      })
      if (status !== 0) throw new Error('the cores could not be compiled')
      const load = (path) => import(pathToFileURL(join(compiled, path)).href)
      const { mutations } = await load('lab/bugs/all.js')
      const { raftLessons, commitLessons, freePlay } = await load('lab/lessons/all.js')
      const lessons = [...raftLessons, ...commitLessons, ...Object.values(freePlay)]
      ;({ patched } = await load('lab/bugs/mutation.js'))
      const wanted = new Set(
        lessons.flatMap(({ without, rules = [] }) => [
          ...(without === undefined ? [] : [without.bug]),
          ...rules.map(({ bug }) => bug),
        ]),
      )
      bugs = mutations.filter(({ id }) => wanted.has(id))
      open = new Set(bugs.flatMap(({ edits }) => edits))
      const unknown = [...wanted].filter((id) => !bugs.some((bug) => bug.id === id))
      if (unknown.length > 0) throw new Error(`no known bug is called ${unknown.join(', ')}`)
    },
    resolveId(source, importer = '') {
      if (source === VIRTUAL) return `\0${VIRTUAL}`
      const [file, bug] = importer.split(BUG)
      if (bug === undefined || !source.startsWith('.')) return null
      return `${join(dirname(file), source)}${BUG}${bug}`
    },
    load(id) {
      if (id === `\0${VIRTUAL}`) return everyCore(compiled, bugs)
      const [file, bugId] = id.split(BUG)
      if (bugId === undefined) return null
      const module = relative(compiled, file).split(sep).join('/').replace(/\.js$/, '.ts')
      const { edits } = bugs.find((bug) => bug.id === bugId)
      const mine = edits.filter((edit) => edit.module === module)
      for (const edit of mine) open.delete(edit)
      return mine.reduce(patched, readFileSync(file, 'utf8'))
    },
    buildEnd() {
      rmSync(compiled, { recursive: true, force: true })
      const [missed] = open
      if (missed !== undefined) throw new Error(`a bug was not put into ${missed.module}`)
    },
  }
}

/** Exports the broken copies of each protocol, by the id of their bug. */
function everyCore(compiled, bugs) {
  const lines = []
  for (const [name, module] of Object.entries(CORES)) {
    const folder = dirname(module)
    const mine = bugs.filter(({ edits }) => edits.some((edit) => edit.module.startsWith(folder)))
    const file = join(compiled, module.replace(/\.ts$/, '.js'))
    mine.forEach(({ id }, index) => {
      lines.push(`import { ${name} as ${name}${index} } from ${JSON.stringify(file + BUG + id)}`)
    })
    const entries = mine.map(({ id }, index) => `${JSON.stringify(id)}: ${name}${index}`)
    lines.push(`export const broken${name} = { ${entries.join(', ')} }`)
  }
  lines.push(`export const build = ${JSON.stringify(buildOf(compiled))}`)
  return lines.join('\n')
}

/** A name for this build. It changes whenever the cores, the simulated world or the lessons change. */
function buildOf(compiled) {
  const hash = createHash('sha256')
  const files = readdirSync(compiled, { recursive: true }).filter((name) => name.endsWith('.js'))
  for (const file of files.sort()) hash.update(readFileSync(join(compiled, file)))
  return hash.digest('hex').slice(0, 8)
}
