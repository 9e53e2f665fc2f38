import assert from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import { join } from 'node:path'
import { test } from 'node:test'
import { defineMachine } from '../../library/index.ts'
import { Cluster } from './cluster.ts'

test('library: a read callback sees its caller’s AsyncLocalStorage context; commands and listeners see no caller’s context', async (context) => {
  const user = new AsyncLocalStorage<string>()
  const seen = new Set<string>()
  const see = (who: string): number[] => {
    seen.add(`${who} ${user.getStore()}`)
    return []
  }
  const machine = defineMachine({
    name: 'contexts',
    initial: (): number[] => [],
    commands: { look: () => see('command') },
    save: () => see('save'),
    load: (rows) => rows,
  })
  const cluster = await user.run('opener', () => Cluster.start(context, machine, 3))
  const names = Array.from({ length: 40 }, (_, at) => `user ${at}`)
  for (const node of cluster.nodes) {
    user.run('listener', () => {
      node.onChange(() => see('onChange'))
      node.onStatus(() => see('onStatus'))
    })
    const query = (): string | undefined => user.getStore()
    const visit = async (): Promise<unknown[]> => {
      await node.write('look')
      return [await node.read(query), await node.read(query, { stale: true }), query()]
    }
    const answers = await Promise.all([...names.map((name) => user.run(name, visit)), visit()])
    assert.deepEqual(
      answers,
      [...names, undefined].map((name) => [name, name, name]),
    )
    await user.run('operator', () => node.backup(join(cluster.folder, 'backup')))
  }
  await user.run('operator', async () => {
    await (await cluster.leader()).removeMember((await cluster.follower()).status().id)
    await cluster.close()
  })
  assert.deepEqual(
    [...seen].sort(),
    ['command', 'onChange', 'onStatus', 'save'].map((who) => `${who} undefined`),
  )
})
