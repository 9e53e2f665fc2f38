// The pages: where their sources are, and how they are built.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { build, mergeConfig } from 'vite'
import { brokenCores } from './lab-cores.mjs'
import { noticesOf } from './notices.mjs'

const root = join(import.meta.dirname, '..')
const shared = (file) => readFileSync(join(root, 'common/web', file), 'utf8')
const oldestBrowsers = Object.entries(JSON.parse(shared('oldest-browsers.json')))

/** The name of each page of a cluster, and the folder of its sources. */
export const pages = { raft: 'music-raft', pictures: 'picture-2pc' }

/** Builds the pages and the lab into a folder, each under its name. Resolves with the files that went into them. */
export async function buildPages(folder) {
  const files = []
  const live = Object.keys(pages).map((name) => buildPage(name, folder, files))
  await Promise.all([...live, buildLab(join(folder, 'lab'), files)])
  return files
}

/** Builds the page of one cluster into the folder, under its name, and adds its sources to `files`. */
export function buildPage(name, folder, files, settings = {}) {
  const config = configOf(name, join(folder, name))
  const plugins = [tooOld(), notices(files)]
  return build(mergeConfig({ ...config, plugins }, settings))
}

/** The lab is one file that needs nothing else, so that it can be mailed and opened from a disk. */
export async function buildLab(folder, files = []) {
  const config = labConfig(folder)
  await build({ ...config, plugins: [brokenCores(), notices(files), oneFile('lab.html')] })
  return join(folder, 'lab.html')
}

/** The settings with which Vite builds a page, or serves it while somebody works on it. */
export function configOf(name, outDir) {
  return {
    configFile: false,
    envFile: false,
    root: join(root, pages[name] ?? name, 'web'),
    base: './',
    publicDir: false,
    logLevel: 'warn',
    cacheDir: join(root, 'node_modules', '.vite', name),
    esbuild: { jsx: 'automatic', jsxImportSource: 'preact' },
    build: {
      outDir,
      emptyOutDir: true,
      target: oldestBrowsers.map(([browser, version]) => browser.toLowerCase() + version),
      // The policy of the pages allows nothing inline, data: URLs included.
      assetsInlineLimit: 0,
      modulePreload: { polyfill: false },
      reportCompressedSize: false,
    },
  }
}

/** For tests: the lab's cores as the page has them, as a module for Node in this folder. */
export async function bundleCores(folder) {
  const config = labConfig(folder)
  const entry = join(root, 'lab/web/cores.ts')
  const lib = { entry, formats: ['es'], fileName: () => 'cores.mjs' }
  await build({ ...config, plugins: [brokenCores()], build: { ...config.build, lib } })
  return join(folder, 'cores.mjs')
}

function labConfig(folder) {
  const assert = join(root, 'lab/web/assert.ts')
  const alias = [{ find: /^node:assert(\/strict)?$/, replacement: assert }]
  return { ...configOf('lab', folder), resolve: { alias } }
}

/** Adds the script with which an older browser says so. It is a file of its own, because that browser may not parse the bundle. */
function tooOld() {
  const names = oldestBrowsers.map((each) => each.join(' '))
  const choice = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(names)
  return ownScript('too-old.js', shared('too-old.js').replace('OLDEST_BROWSERS', choice))
}

/** Adds a script to a page as it is. Its name there has a hash of the source. */
export function ownScript(fileName, source) {
  return {
    name: fileName,
    buildStart() {
      this.emitFile({ type: 'asset', name: fileName, source })
    },
    transformIndexHtml(_html, { bundle }) {
      const script = Object.values(bundle).find((each) => each.names?.includes(fileName))
      return [{ tag: 'script', attrs: { src: `./${script.fileName}` }, injectTo: 'body' }]
    },
  }
}

/** Ends each script with the licences of the packages in it, and adds its sources to `files`. */
function notices(files) {
  return {
    name: 'notices',
    generateBundle(_options, bundle) {
      for (const chunk of Object.values(bundle).filter(({ type }) => type === 'chunk')) {
        const sources = chunk.moduleIds.map((id) => id.replace('\0', ''))
        files.push(...sources)
        const text = noticesOf(sources).replaceAll('*/', '* /')
        if (text !== '') chunk.code += `\n/*!\n${text}\n*/\n`
      }
    },
  }
}

/** Puts scripts and styles into the page, under its new name. */
function oneFile(name) {
  return {
    name: 'one-file',
    enforce: 'post',
    generateBundle(_options, bundle) {
      const page = bundle['index.html']
      const texts = Object.values(bundle).filter((each) => each !== page)
      for (const each of texts) {
        const isScript = each.type === 'chunk'
        // Nothing in a script may look like its end.
        const text = isScript ? each.code.replaceAll('</script', '<\\/script') : each.source
        const tag = isScript ? `<script type="module">${text}</script>` : `<style>${text}</style>`
        const reference = new RegExp(`<(script|link)[^>]*${each.fileName}[^>]*>(</script>)?`)
        if (!reference.test(page.source)) throw new Error(`the page does not need ${each.fileName}`)
        page.source = page.source.replace(reference, () => tag)
        delete bundle[each.fileName]
      }
      page.fileName = name
    },
  }
}
