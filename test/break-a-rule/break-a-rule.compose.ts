import { basename } from 'node:path'
import { test } from 'node:test'
import { Compose } from '../compose/engine.ts'
import { followPage } from './page.ts'

test("each broken rule shows its violation under Compose, and the reader's own data stay", (context) =>
  followPage(context, 'with Docker', async (folder) => {
    const names = ['http-node1', 'grpc-node3', 'raft-node1', 'raft-node6']
    const compose = await Compose.prepare('', basename(folder), names, folder)
    context.after(() => compose.run(['--profile', 'sixth', 'down', '--volumes']))
  }))
