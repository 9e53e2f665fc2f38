import { readdir, readFile, stat } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'

/**
 * A source of this program that was saved after the build began, relative to the checkout. Null: there is none, or the
 * build cannot tell. The source map of a bundle lists its sources, and every node reads .proto files.
 */
export async function newerSource(build: string, main: string): Promise<string | null> {
  const checkout = dirname(build)
  try {
    const built = (await stat(build)).mtimeMs
    const map: { readonly sources: string[] } = JSON.parse(await readFile(`${main}.map`, 'utf8'))
    const protos = (await readdir(join(checkout, 'protos'))).filter((n) => n.endsWith('.proto'))
    const paths = [
      ...map.sources.map((source) => relative(checkout, join(dirname(main), decodeURI(source)))),
      ...protos.map((name) => join('protos', name)),
    ]
    for (const path of paths.filter((each) => !each.includes('node_modules'))) {
      const saved = await stat(join(checkout, path)).catch(() => null)
      if (saved === null || saved.mtimeMs > built) return path
    }
  } catch {
    // Another build is just replacing this one. The node must start all the same.
  }
  return null
}
