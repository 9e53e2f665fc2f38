import { existsSync } from 'node:fs'

/**
 * The programs of the test build are bundles (scripts/bundle-for-tests.mjs). A hook that patches single modules loads the program
 * from this URL instead, where it imports them one by one.
 */
export function unbundled(url: string): string {
  const other = url.replace(/\.js$/, '.unbundled.mjs')
  return url.startsWith('file:') && existsSync(new URL(other)) ? other : url
}
