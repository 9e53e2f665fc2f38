import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { SAME_CLOCK } from '../../test/support/child.ts'
import type { Node } from './cluster.ts'

interface Ended {
  readonly code: unknown
  readonly stdout: string
  readonly stderr: string
}

function runProgram(path: string, words: readonly string[], env: object = {}): Promise<Ended> {
  const options = { env: { PATH: process.env['PATH'], ...SAME_CLOCK, ...env } }
  const program = join(import.meta.dirname, path)
  return new Promise((resolve) => {
    execFile(process.execPath, [program, ...words], options, (error, stdout, stderr) => {
      resolve({ code: error?.code ?? 0, stdout, stderr })
    })
  })
}

/** Runs the shipped command line, with these nodes as its endpoints. */
export function commandLine(
  nodes: readonly Pick<Node, 'id' | 'port'>[],
  ...words: string[]
): Promise<Ended> {
  const endpoints = nodes.map(({ id, port }) => `${id}=127.0.0.1:${port}`).join(',')
  return runProgram('../client/cli.js', ['-q', ...words], { QUEUE_ENDPOINTS: endpoints })
}

/** Whether grpc.health.v1 answers SERVING on the node's port for clients. */
export async function isServing(node: Node): Promise<boolean> {
  const answer = await node.call<{ status: string }>('health', 'Check').catch(() => null)
  return answer?.reply.status === 'SERVING'
}
