import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, get, type IncomingMessage } from 'node:http'
import { test } from 'node:test'
import { freePort } from './support/ports.ts'
import { copyOfSources, run } from './support/working-copy.ts'

test('npm run dev:web refuses a foreign Host or Origin, for the page and for the node behind it', async () => {
  const nodePort = await freePort()
  await using node = createServer((_request, response) => response.end())
  await once(node.listen(nodePort, '127.0.0.1'), 'listening')
  await using web = run(
    copyOfSources(),
    'scripts/dev-web.mjs',
    'pictures',
    `http://127.0.0.1:${nodePort}`,
  )
  const address = /The page is at http:\/\/127\.0\.0\.1:(\d+)\//
  const [, port] = address.exec(await web.says(address)) ?? assert.fail()
  for (const [headers, status] of [
    [{ host: `127.0.0.1:${port}` }, 200],
    [{ host: `localhost:${port}`, origin: `http://localhost:${port}` }, 200],
    [{ host: `other.example:${port}` }, 403],
    [{ host: `localhost.example:${port}` }, 403],
    [{ host: `not-localhost:${port}` }, 403],
    [{ host: `localhost:${port}`, origin: 'http://other.example' }, 403],
  ] as const) {
    for (const path of ['/', '/list']) {
      const request = get({ host: '127.0.0.1', port, path, headers, agent: false })
      const [response] = (await once(request, 'response')) as [IncomingMessage]
      await once(response.resume(), 'end')
      assert.equal(response.statusCode, status, `${path} with ${JSON.stringify(headers)}`)
    }
  }
})
