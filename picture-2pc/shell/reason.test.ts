import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createLogger } from '../../common/process/logger.ts'
import { createClient } from '../../common/rpc/client.ts'
import { freePorts } from '../../test/support/ports.ts'
import { coordinatorLogFormatter } from './log-formatter.ts'
import { reasonOf } from './reason.ts'
import { pictureService } from './wire.ts'

test('reasonOf turns the error of an unreachable node into a short reason', async () => {
  const [port] = await freePorts(1)
  const address = `127.0.0.1:${port}`
  const node = 'http-node1'
  const { log } = createLogger({ node, level: 'silent', format: 'json' })
  const identity = { log, node, peer: 'grpc-node1', formatter: coordinatorLogFormatter }
  const client = createClient(pictureService, address, identity)
  const asked = client.unary('Health', {}, { deadlineMs: 5000 })
  const error: unknown = await asked.catch((reason: unknown) => reason)
  client.close()
  assert.equal(reasonOf(error), `connect ECONNREFUSED ${address}`)
})
