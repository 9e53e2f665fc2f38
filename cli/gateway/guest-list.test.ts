import assert from 'node:assert/strict'
import { test } from 'node:test'
import { GUEST_LIST, lookUp } from './guest-list.ts'

const find = (method: string, path: string, query = '', headers = {}) =>
  lookUp('pictures', { method, path, query: new URLSearchParams(query), headers })

test('gateway: requests of guests (unprivileged LAN clients) are forwarded without credentials or non-allowlisted query parameters', () => {
  const query = new URLSearchParams('node=grpc-node1&requests=true')
  const headers = { authorization: 'secret', 'x-admin-token': 'secret', cookie: 'secret' }
  for (const half of ['music', 'pictures'] as const) {
    for (const { method, path, instead = path } of GUEST_LIST[half]) {
      const { passed } = lookUp(half, { method, path, query, headers }) ?? assert.fail(path)
      assert.equal(passed.path, instead)
      assert.doesNotMatch(JSON.stringify(passed.headers), /secret/)
    }
  }
})

test('gateway: the allowlist of guest routes cannot be bypassed by respelling a path or by path traversal in a picture name', () => {
  for (const path of [
    '/list/',
    '/LIST',
    '//list',
    '/%6cist',
    '/picture/',
    '/picture/../backup',
    '/list;x',
  ]) {
    assert.equal(find('GET', path), null, path)
  }
  assert.equal(
    find('GET', '/picture/..%2fbackup%3F$&')?.passed.path,
    '/preview/..%2Fbackup%3F%24%26',
  )
  assert.throws(() => find('GET', '/picture/%ff'), { code: 'INVALID_NAME' })
  assert.equal(
    find('GET', '/list', 'contains=a%26node%3D1')?.passed.path,
    '/list?contains=a%26node%3D1',
  )
})

test('gateway: a guest’s upload is always forwarded with If-None-Match: *, so that it cannot overwrite a picture', () => {
  const { passed } =
    find('POST', '/upload', '', { 'if-none-match': '"a"', 'if-match': '*' }) ?? assert.fail()
  assert.deepEqual(passed.headers, { 'if-none-match': '*', 'if-match': '*' })
})
