import { spawnSync } from 'node:child_process'

/** The option `skip` for tests of the gateway. Its configuration looks up the nodes in a way that older ones lack. */
export const needsNginx = trouble(spawnSync('nginx', ['-v'], { encoding: 'utf8' }).stderr)

function trouble(said: string | null): string | false {
  const [version, minor = '', patch = ''] = /1\.(\d+)\.(\d+)/.exec(said ?? '') ?? []
  if (version === undefined) return 'nginx is not installed'
  const isNew = Number(minor) > 27 || (Number(minor) === 27 && Number(patch) >= 3)
  return isNew ? false : `the gateway needs nginx 1.27.3 or later, and this is ${version}`
}
