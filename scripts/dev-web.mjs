// npm run dev:web -- raft|pictures [URL]: serves a page from its sources, for a cluster that runs already. All other
// requests go to the node at that URL.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { createServer } from 'vite'
import { configOf, pages } from './web.mjs'

const NODES = { raft: 'http://127.0.0.1:18081', pictures: 'http://127.0.0.1:5001' }
const [name = '', given] = process.argv.slice(2)
if (!Object.hasOwn(pages, name)) {
  console.error(`usage: npm run dev:web -- ${Object.keys(pages).join('|')} [URL]`)
  process.exit(2)
}
const target = given ?? NODES[name]
const config = configOf(name)
/** Vite's own paths begin with `/@`. */
const isSource = (url) => url.startsWith('/@') || existsSync(join(config.root, url.split('?')[0]))
const toNode = {
  target,
  changeOrigin: true,
  headers: { origin: new URL(target).origin }, // a node only answers pages of its own origin
  bypass: ({ url }) => (isSource(url) ? url : undefined),
}
const server = await createServer({
  ...config,
  logLevel: 'info',
  server: { host: '127.0.0.1', fs: { allow: ['../..'] }, proxy: { '/': toNode } },
})
await server.listen()
server.printUrls()
