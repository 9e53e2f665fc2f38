import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { after, before, test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { assertNoRequestBreaks } from '../../test/support/damaged-http.ts'
import { PictureCluster } from './cluster.ts'
import { BOUNDARY, MULTIPART, multipart, type RawAnswer, rawRequest } from './raw-http.ts'
import { allFiles, assertUntouched } from './traces.ts'

let cluster: PictureCluster
before(async () => {
  cluster = await PictureCluster.start({ env: { LOG_LEVEL: 'warn' } })
  assert.equal((await cluster.upload('kept.png', 'kept')).status, 200)
})
after(() => cluster.stop())

async function ask(method: string, path: string, headers = ''): Promise<RawAnswer> {
  const answer = await rawRequest(cluster.url, `${method} ${path} HTTP/1.1${headers}`)
  assert.ok(answer !== null, `${method} ${path} is answered`)
  return answer
}

async function sendFile(
  filename: string | Buffer,
  bytes = 'bytes',
  query = '',
): Promise<RawAnswer> {
  const disposition = Buffer.concat([
    Buffer.from('name="file"; filename="'),
    Buffer.from(filename),
    Buffer.from('"'),
  ])
  const body = multipart([{ disposition, bytes }])
  const head = `POST /upload${query} HTTP/1.1\r\n${MULTIPART}\r\ncontent-length: ${body.length}`
  const answer = await rawRequest(cluster.url, head, body)
  assert.ok(answer !== null, `an upload of ${String(filename)} is answered`)
  return answer
}

/** Every route that takes a name. */
const NAMED_ROUTES = [
  ['GET', '/search/'],
  ['GET', '/download/'],
  ['GET', '/picture/'],
  ['GET', '/thumbnail/'],
  ['POST', '/like/'],
  ['DELETE', '/delete-2pc/'],
  ['DELETE', '/delete/', '?node=grpc-node1'],
] as const

const ESCAPE = `escape-${process.pid}.txt`

const FORBIDDEN_IN_PATHS = [
  ...['.', '..', '%2e', '%2e%2e', '%2E%2E', '.%2e'],
  ...[`..%2f${ESCAPE}`, `..%2F..%2F${ESCAPE}`, `%2e%2e%2f${ESCAPE}`, `..%5c${ESCAPE}`],
  ...[
    `%2e%2e%5c${ESCAPE}`,
    `%2f${ESCAPE}`,
    `%2ftmp%2f${ESCAPE}`,
    `C:%5c${ESCAPE}`,
    'a%2fb',
    'a%5cb',
  ],
  ...['%00', 'a%00b', 'a%00.png', '%0a', 'a%0d%0aset-cookie:x', '%1b%5b31m', '%7f', '%c2%85'],
  ...['%e2%80%a8', '%e2%80%a9', '%ef%bf%bd'],
  ...['x'.repeat(256), 'x'.repeat(300), '%c3%a9'.repeat(128)],
]

test('picture API: filenames that allow path traversal, contain line breaks or are too long are rejected', async () => {
  for (const name of FORBIDDEN_IN_PATHS) {
    for (const [method, path, query = ''] of NAMED_ROUTES) {
      const { status, json } = await ask(method, `${path}${name}${query}`)
      assert.deepEqual([status, json['code']], [400, 'INVALID_NAME'], `${method} ${path}${name}`)
    }
  }
  await assertUntouched(cluster, ['kept.png'])
})

test('picture API: paths that are not UTF-8 in percent-encoding are refused', async () => {
  const bad = ['%ff', '%c3%28', '%ed%a0%80', '%c0%af', '%e0%80%af', '%', '%zz', 'a%2']
  for (const name of bad) {
    for (const [method, path, query = ''] of NAMED_ROUTES) {
      const { status, json } = await ask(method, `${path}${name}${query}`)
      assert.deepEqual(
        [status, json['code']],
        [400, 'INVALID_ARGUMENT'],
        `${method} ${path}${name}`,
      )
    }
  }
})

test('picture API: a path with a plain slash in the name, or without a name, is not found', async () => {
  for (const [method, path, query = ''] of NAMED_ROUTES) {
    for (const name of ['', `../${ESCAPE}`, `../../${ESCAPE}`, `a/../${ESCAPE}`, '/', './']) {
      const { status, json } = await ask(method, `${path}${name}${query}`)
      const refused = [404, 400, 405].includes(status) && typeof json['error'] === 'string'
      assert.ok(refused, `${method} ${path}${name}: ${status}`)
    }
  }
  await assertUntouched(cluster, ['kept.png'])
})

test('picture API: invalid filenames are rejected in both 2PC uploads and single-node uploads', async () => {
  const names: (string | Buffer)[] = [
    ...['.', '..', `../${ESCAPE}`, `..\\\\${ESCAPE}`, `/tmp/${ESCAPE}`, `a/../../${ESCAPE}`],
    ...['a\0b', 'a%0Ab', 'a%0D%0Ab', '\u0085', '\u2028', 'x'.repeat(256), 'é'.repeat(128)],
    ...[Buffer.from([0xff]), Buffer.from([0xc3, 0x28]), Buffer.from([0xed, 0xa0, 0x80])],
    Buffer.from([0xc0, 0xae, 0xc0, 0xae, 0xc0, 0xaf, 0x61]),
  ]
  for (const name of names) {
    for (const query of ['', '?node=grpc-node2']) {
      const { status, json } = await sendFile(name, 'bytes', query)
      // A NUL ends the part's header for the parser: the body is refused before there is a name.
      const code = name === 'a\0b' ? 'MALFORMED_BODY' : 'INVALID_NAME'
      assert.deepEqual([status, json['code']], [400, code], JSON.stringify(String(name)))
    }
  }
  await assertUntouched(cluster, ['kept.png'])
  const places = [cluster.folder, dirname(cluster.folder), process.cwd(), '/']
  for (const place of places) assert.equal(existsSync(join(place, ESCAPE)), false)
})

test('picture API: odd but valid picture names such as __proto__ work in every operation, and are never used as file names on disk', async () => {
  const names = [
    ...['__proto__', 'constructor', 'toString', 'hasOwnProperty', 'prototype', 'length', '10', '2'],
    ...[
      '...',
      '..a',
      '.hidden',
      'a b',
      ' ',
      'con',
      'nul.txt',
      'a;b',
      "it's",
      'a&b=c',
      '100%',
      '#?',
    ],
    ...['%2e%2e%2fetc', '日本.png', '🙂.gif', 'x'.repeat(255), 'é'.repeat(127), 'ﷺ'.repeat(85)],
  ]
  for (const name of names) {
    const path = encodeURIComponent(name).replaceAll('.', '%2e')
    assert.equal((await sendFile(name, `bytes of ${name}`)).status, 200, name)
    const found = await ask('GET', `/search/${path}`)
    assert.deepEqual([found.json['found'], found.json['filename']], [true, name])
    const download = await ask('GET', `/download/${path}`)
    assert.equal(download.body.toString('utf8'), `bytes of ${name}`)
    assert.equal((await ask('POST', `/like/${path}`)).json['likes'], 1)
  }
  const { body } = await cluster.get('/list')
  assert.deepEqual(Object.keys(body).sort(), ['kept.png', ...names].sort())
  for (const name of names) {
    assert.deepEqual((Object.entries(body).find(([key]) => key === name) ?? [])[1], {
      ...(Object.getOwnPropertyDescriptor(body, name)?.value as object),
      likes: 1,
      node: 'grpc-node1',
      nodes: ['grpc-node1', 'grpc-node2', 'grpc-node3'],
    })
  }
  for (const file of await allFiles(cluster)) {
    const last = file.split('/').at(-1) ?? ''
    assert.ok(!names.includes(last), `${file} is not named after a picture`)
  }
  for (const name of names) {
    const path = encodeURIComponent(name).replaceAll('.', '%2e')
    assert.equal((await ask('DELETE', `/delete-2pc/${path}`)).json['status'], 'COMMITTED', name)
  }
  await assertUntouched(cluster, ['kept.png'])
})

test('picture API: the Unicode NFC and NFD spellings of a filename refer to the same picture', async () => {
  const composed = '\u00e9t\u00e9.png'
  const decomposed = composed.normalize('NFD')
  assert.notEqual(composed, decomposed)
  assert.equal((await sendFile(decomposed, 'one')).json['filename'], composed)
  assert.equal((await sendFile(composed, 'two')).status, 200)
  for (const name of [composed, decomposed]) {
    const { body } = await ask('GET', `/download/${encodeURIComponent(name)}`)
    assert.equal(body.toString(), 'two')
  }
  assert.equal((await cluster.deleteEverywhere(decomposed)).body['status'], 'COMMITTED')
  await assertUntouched(cluster, ['kept.png'])
})

test('picture API: unknown paths are 404, known paths with another method 405 with Allow, both as JSON', async () => {
  const unknown = [
    ...[
      ['GET', '/nothing'],
      ['POST', '/nothing'],
      ['GET', '//list'],
      ['OPTIONS', '*'],
    ],
    ...[
      ['GET', '/..%2f..%2fetc%2fpasswd'],
      ['GET', '/../../etc/passwd'],
      ['GET', '/upload/x'],
    ],
    ...[
      ['DELETE', '/delete-2pc'],
      ['GET', '/static/../package.json'],
      ['GET', '/.git/config'],
    ],
  ] as const
  for (const [method = '', path = ''] of unknown) {
    const { status, json, headers } = await ask(method, path)
    assert.deepEqual([status, json['code']], [404, 'NO_ROUTE'], `${method} ${path}`)
    assert.equal(json['request_id'], headers.get('x-request-id'))
  }
  const wrong = [
    ...[
      ['GET', '/upload', 'POST'],
      ['PUT', '/upload', 'POST'],
      ['POST', '/list', 'GET, HEAD'],
    ],
    ...[
      ['GET', '/delete-2pc/kept.png', 'DELETE'],
      ['DELETE', '/like/kept.png', 'POST'],
    ],
    ...[
      ['PATCH', '/search/kept.png', 'GET, HEAD'],
      ['OPTIONS', '/health', 'GET, HEAD'],
    ],
    ...[
      ['POST', '/transactions/x', 'GET, HEAD'],
      ['POST', '/', 'GET, HEAD'],
      ['DELETE', '/picture/kept.png', 'GET, HEAD'],
      ['HEAD', '/delete/kept.png', 'DELETE'],
    ],
  ] as const
  for (const [method = '', path = '', allow = ''] of wrong) {
    const { status, json, headers } = await ask(method, path)
    assert.deepEqual([status, headers.get('allow')], [405, allow], `${method} ${path}`)
    if (method !== 'HEAD') assert.equal(json['code'], 'METHOD_NOT_ALLOWED')
  }
  const absolute = await ask('GET', 'http://elsewhere.example/health')
  assert.equal(absolute.json['status'], 'healthy')
  await assertUntouched(cluster, ['kept.png'])
})

test('picture API: duplicate query parameters, unknown participants and out-of-range numbers are rejected', async () => {
  const bad = [
    ...[['GET', '/download/kept.png?node=grpc-node1&node=grpc-node2', 'INVALID_ARGUMENT']],
    ...[['POST', '/upload?node=grpc-node1&node=grpc-node1', 'INVALID_ARGUMENT']],
    ...[['POST', '/upload?node=grpc-node1&node=grpc-node9', 'UNKNOWN_NODE']],
    ...[['GET', '/list?contains=a&contains=b', 'INVALID_ARGUMENT']],
    ...[['GET', `/list?contains=${'a'.repeat(256)}`, 'INVALID_ARGUMENT']],
    ...[
      ['DELETE', '/delete/kept.png?node=a&node=b', 'INVALID_ARGUMENT'],
      ['GET', '/list?limit=0', 'INVALID_ARGUMENT'],
    ],
    ...[
      ['GET', '/list?limit=1001', 'INVALID_ARGUMENT'],
      ['GET', '/list?limit=-1', 'INVALID_ARGUMENT'],
    ],
    ...[
      ['GET', '/list?limit=1e3', 'INVALID_ARGUMENT'],
      ['GET', '/list?limit=', 'INVALID_ARGUMENT'],
    ],
    ...[
      ['GET', '/list?limit=1&limit=2', 'INVALID_ARGUMENT'],
      ['GET', '/list?after=a&after=b', 'INVALID_ARGUMENT'],
    ],
    ...[
      ['GET', '/transactions?limit=0', 'INVALID_ARGUMENT'],
      ['GET', '/transactions/none', 'TRANSACTION_NOT_FOUND'],
    ],
    ...[['GET', '/transactions/__proto__', 'TRANSACTION_NOT_FOUND']],
    ...['', 'grpc-node9', 'grpc-node1%00', '__proto__', 'http-node1', '../grpc-node1'].flatMap(
      (node) => [
        ['GET', `/download/kept.png?node=${node}`, 'UNKNOWN_NODE'],
        ['DELETE', `/delete/kept.png?node=${node}`, 'UNKNOWN_NODE'],
        ['POST', `/upload?node=${node}`, 'UNKNOWN_NODE'],
      ],
    ),
  ] as const
  for (const [method = '', path = '', code = ''] of bad) {
    const { status, json } = await ask(method, path)
    assert.deepEqual([json['code'], status], [code, code.includes('INVALID') ? 400 : 404], path)
  }
  await assertUntouched(cluster, ['kept.png'])
})

test('picture API: a write gets 400 and changes nothing if ?node=, which selects a participant, is misspelled or unsupported by the route', async () => {
  const body = multipart([{ disposition: 'name="file"; filename="kept.png"', bytes: 'other' }])
  const inForm = (field: string) =>
    multipart([
      { disposition: 'name="file"; filename="kept.png"', bytes: 'other' },
      { disposition: `name="${field}"`, bytes: 'grpc-node2' },
    ])
  const upload = (query: string, sent = body) =>
    rawRequest(
      cluster.url,
      `POST /upload${query} HTTP/1.1\r\n${MULTIPART}\r\ncontent-length: ${sent.length}`,
      sent,
    )
  const answers = [
    await ask('DELETE', '/delete/kept.png?nod=grpc-node2'),
    await ask('DELETE', '/delete/kept.png?node=grpc-node2&Node=grpc-node3'),
    await ask('DELETE', '/delete-2pc/kept.png?nodes=grpc-node2'),
    await ask('DELETE', '/delete-2pc/kept.png?node=grpc-node2'),
    await ask('POST', '/like/kept.png?node=grpc-node2'),
    await ask('POST', '/nodes/grpc-node1/cut?form=http-node1'),
    await upload('?Node=grpc-node2'),
    await upload('?node=grpc-node2&nodee=grpc-node3'),
    await upload('', inForm('node')),
    await upload('', inForm('Node')),
  ]
  for (const [index, answer] of answers.entries()) {
    assert.deepEqual([answer?.status, answer?.json['code']], [400, 'INVALID_ARGUMENT'], `${index}`)
    assert.match(String(answer?.json['error']), /node|from/)
  }
  assert.equal((await ask('GET', '/download/kept.png')).body.toString(), 'kept')
  assert.equal((await ask('POST', '/like/kept.png?t=1&_=2')).status, 200)
  assert.equal((await upload('?t=1'))?.status, 200)
  assert.equal((await cluster.upload('kept.png', 'kept')).status, 200)
  await assertUntouched(cluster, ['kept.png'])
})

test('picture API: links from another website are served, but image, iframe and fetch requests from that site get 403', async () => {
  const foreign = '\r\nsec-fetch-site: cross-site\r\nsec-fetch-dest:'
  for (const path of ['/download/kept.png', '/list', '/participants', '/backup', '/']) {
    for (const destination of ['image', 'empty', 'iframe']) {
      const { status, json } = await ask('GET', path, `${foreign} ${destination}`)
      assert.deepEqual([status, json['code']], [403, 'FOREIGN_PAGE'], `${path} as ${destination}`)
    }
    const link = await ask('GET', path, `${foreign} document`)
    assert.equal(link.status === 403, path === '/backup', path)
    const own = await ask('HEAD', path, '\r\nsec-fetch-site: same-origin\r\nsec-fetch-dest: image')
    assert.notEqual(own.status, 403)
  }
})

test('picture API: HEAD returns the status and Content-Length of GET without a body, and does not crash the server', async () => {
  await sendFile('head.bin', 'z'.repeat(900_000))
  for (let round = 0; round < 5; round++) {
    const { status, headers, body } = await ask('HEAD', '/download/head.bin')
    assert.deepEqual([status, headers.get('content-length'), body.length], [200, '900000', 0])
  }
  assert.equal((await ask('HEAD', '/download/absent')).status, 404)
  assert.equal((await ask('HEAD', '/health')).status, 200)
  await cluster.deleteEverywhere('head.bin')
  await assertUntouched(cluster, ['kept.png'])
})

const PROVEN = [
  [
    'image/png',
    Buffer.from('89504e470d0a1a0a0000000d49484452000000010000000108060000001f15c489', 'hex'),
  ],
  [
    'image/apng',
    Buffer.from(
      '89504e470d0a1a0a0000000d49484452000000010000000108060000001f15c489000000086163544c0000000200000000f38d9370',
      'hex',
    ),
  ],
  ['image/jpeg', Buffer.from('ffd8ffe000104a46494600010100000100010000ffd9', 'hex')],
  ['image/gif', Buffer.from('GIF89a\x01\0\x01\0\0\0\0;', 'latin1')],
  [
    'image/webp',
    Buffer.from('RIFF\x1a\0\0\0WEBPVP8L\x0d\0\0\0/\0\0\0\x10\x07\x10\x11\x11\x88\x88', 'latin1'),
  ],
  ['image/avif', Buffer.from('\0\0\0\x1cftypavif\0\0\0\0avifmif1miaf', 'latin1')],
] as const

test('picture API: a download’s Content-Type is determined by the file’s content, never by its extension', async () => {
  const pretend = [
    ...['<!doctype html><script>alert(1)</script>', '<svg xmlns="http://www.w3.org/2000/svg"/>'],
    ...['%PDF-1.7\n', '<?xml version="1.0"?><svg/>', 'PK\x03\x04', 'GI', '\x89PNG'],
  ]
  const cases = [
    ...PROVEN.map(([type, bytes]) => [type, bytes] as const),
    ...pretend.map((text) => ['application/octet-stream', Buffer.from(text, 'latin1')] as const),
  ]
  for (const [type, bytes] of cases) {
    const name = 'pretend.html'
    const uploaded = await cluster.upload(name, bytes)
    assert.equal(uploaded.status, 200)
    const { headers, body } = await ask('GET', `/download/${name}`)
    assert.deepEqual(Buffer.from(body), bytes)
    assert.equal(headers.get('content-type'), type)
    assert.equal(headers.get('x-content-type-options'), 'nosniff')
    assert.match(headers.get('content-disposition') ?? '', /^attachment/)
    const shown = await ask('GET', `/picture/${name}`)
    assert.equal(shown.status, type === 'application/octet-stream' ? 415 : 200, type)
  }
  await cluster.deleteEverywhere('pretend.html')
})

test('picture API: any filename is safely escaped in the Content-Disposition header', async () => {
  const cases = [
    ['日本.png', "filename*=UTF-8''%E6%97%A5%E6%9C%AC.png"],
    ['a%22; filename=b', 'filename="a\\"; filename=b"'],
    ["it's (1).png", 'filename="it\'s (1).png"'],
  ] as const
  for (const [sent, expected] of cases) {
    const { json } = await sendFile(sent)
    const name = String(json['filename'])
    const { headers } = await ask('GET', `/download/${encodeURIComponent(name)}`)
    const disposition = headers.get('content-disposition') ?? ''
    assert.ok(disposition.includes(expected), disposition)
    assert.match(disposition, /^[\x20-\x7e]*$/)
    await cluster.deleteEverywhere(name)
  }
  await assertUntouched(cluster, ['kept.png'])
})

test('picture API: paginating GET /list returns every picture once and in order, even if participants hold different pictures', async () => {
  const names = ['a', 'b', 'é', 'z', '10', '9', '__proto__', '日本'].sort()
  for (const [index, name] of names.entries()) {
    const node = `?node=grpc-node${(index % 3) + 1}`
    assert.equal((await sendFile(name, 'x', index % 2 === 0 ? '' : node)).status, 200)
  }
  const seen: string[] = []
  for (let after: string | undefined = ''; after !== undefined; ) {
    const { headers, json } = await ask('GET', `/list?limit=2&after=${after}`)
    const page = Object.keys(json)
    assert.ok(page.length <= 2)
    seen.push(...page.sort())
    after = headers.get('x-next-after')
    assert.ok(seen.length <= names.length + 1, 'it ends')
  }
  assert.deepEqual(seen, ['kept.png', ...names].sort())
  for (const name of names) {
    for (const node of ['grpc-node1', 'grpc-node2', 'grpc-node3']) {
      await ask('DELETE', `/delete/${encodeURIComponent(name)}?node=${node}`)
    }
  }
  await assertUntouched(cluster, ['kept.png'])
})

test('picture API: a well-formed X-Request-Id header is echoed, and a malformed one is replaced by a generated id', async () => {
  const id = 'my-request.1'
  const taken = await ask('GET', '/health', `\r\nx-request-id: ${id}`)
  assert.equal(taken.headers.get('x-request-id'), id)
  for (const bad of ['a b', 'x'.repeat(129), 'é', '']) {
    const { headers } = await ask('GET', '/nothing', `\r\nx-request-id: ${bad}`)
    assert.match(headers.get('x-request-id') ?? '', /^[0-9a-f-]{36}$/)
  }
})

test('picture API: requests that are not HTTP, or whose head is too large, are refused, and others still work', async () => {
  for (const head of ['hello', 'GET', 'GET / HTTP/9.9', `GET /${'x'.repeat(20_000)} HTTP/1.1`]) {
    const answer = await rawRequest(cluster.url, head)
    assert.ok(answer === null || answer.status >= 400, `${head.slice(0, 20)}: ${answer?.status}`)
  }
  await assertUntouched(cluster, ['kept.png'])
})

test('picture API: randomly corrupted HTTP requests cause no internal error, and leave no picture locked', async () => {
  const closing = 'host: a\r\nconnection: close\r\n'
  const plain = [
    'DELETE /delete-2pc/a.png',
    'POST /like/a.png',
    'GET /download/a.png?node=grpc-node1',
    'DELETE /delete/a.png?node=grpc-node1',
    'GET /list?limit=2&after=a',
    'GET /transactions?limit=5',
    'GET /participants',
    'GET /events',
  ].map((line) => `${line} HTTP/1.1\r\n${closing}\r\n`)
  const body = multipart([{ disposition: 'name="file"; filename="a.png"', bytes: 'a picture' }])
  const head = `POST /upload HTTP/1.1\r\n${closing}${MULTIPART}\r\ncontent-length: ${body.length}\r\n\r\n`
  const upload = Buffer.concat([Buffer.from(head), body])
  const words = [`--${BOUNDARY}`, 'filename="', "filename*=UTF-8''%e2%82%ac", '?node=']
  const port = Number(new URL(cluster.url).port)
  await assertNoRequestBreaks(port, [...plain, upload, upload], words)
  for (const { name, running, lines } of cluster.all) {
    assert.equal(running, true, `${name} lives`)
    const errors = lines.filter((line) => /^\S+ (ERROR|FATAL)/.test(line))
    assert.deepEqual(errors, [], `${name} reports no failure of its own`)
  }
  await eventually('nothing is in doubt', async (see) => see(await cluster.inDoubt()) === 0)
})
