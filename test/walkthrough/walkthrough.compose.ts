import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Compose, docker } from '../compose/engine.ts'
import { followPage, ROOT } from './page.ts'

const PICTURES = ['http-node1', 'grpc-node1', 'grpc-node2', 'grpc-node3']
const MUSIC = [1, 2, 3, 4, 5].map((id) => `raft-node${id}`)
const FIRST = [...PICTURES, ...MUSIC, 'nginx-grpc']
const SIXTH = ['raft-node6', 'raft-node6-joins']

test('the commands of the walkthrough give its log lines under Compose', async (context) => {
  process.env['no_proxy'] = 'localhost'
  const compose = await Compose.prepare('', 'walkthrough-test', [...FIRST, ...SIXTH])
  context.after(() => compose.down())
  await compose.run(['up', '--build', '-d', ...FIRST])
  const probes = [5001, 18081, 18082, 18083, 18084, 18085].map(
    (port) => `curl -f localhost:${port}/readyz`,
  )
  await followPage(context, {
    way: '# with Docker',
    isReady: () => compose.shell(probes.join(' && ')).then(Boolean, () => false),
    // A test has no terminal for `exec`.
    run: (commands) => compose.shell(`set -e\n${commands.replace(/ exec (?!-T)/g, ' exec -T ')}`),
    logs: async () => {
      const logs = [...PICTURES, ...MUSIC, 'raft-node6'].map(
        async (node) => [node, await compose.messages(node).catch(() => [])] as const,
      )
      return new Map(await Promise.all(logs))
    },
  })
  await context.test(
    'the README’s command that deletes all data also removes the sixth node',
    async () => {
      await compose.run(['up', '-d', ...SIXTH])
      await compose.keepLogs()
      const readme = readFileSync(join(ROOT, 'README.md'), 'utf8')
      await compose.shell(/docker compose[^`\n]* down --volumes/.exec(readme)?.[0] ?? assert.fail())
      const own = ['--quiet', '--filter', `label=com.docker.compose.project=${compose.project}`]
      assert.deepEqual(
        [await docker('ps', '--all', ...own), await docker('volume', 'ls', ...own)],
        ['', ''],
      )
    },
  )
})
