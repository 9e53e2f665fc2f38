// Takes every operation on pictures through the wire, a checkpoint and a retry: first in the core, then on real nodes.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { fingerprintOf } from '../coordinator/http/fingerprint.ts'
import { type Action, isSameOperation, OPERATIONS, type Operation } from '../protocol/messages.ts'
import type { Participant } from '../protocol/participant.ts'
import type { ParticipantSnapshot } from '../protocol/participant-state.ts'
import type { Picture } from '../protocol/pictures.ts'
import {
  decide,
  decision,
  participant,
  picture,
  vote,
  voteRequest,
} from '../protocol/test/build.ts'
import { operationName } from '../shell/log-formatter.ts'
import { parseStored, stringifyStored } from '../shell/stored-names.ts'
import {
  decodeVoteRequest,
  encodeVoteRequest,
  PROTOCOL_VERSION,
  pictureService,
} from '../shell/wire.ts'
import { NO_VOTE_TIMEOUT, PictureCluster } from './cluster.ts'

interface Example<Kind> {
  /** It is done to a picture with 4 likes. */
  readonly operation: Extract<Action, { kind: Kind }>
  /** The fields of the picture that it changes. Null: the picture is gone. */
  readonly changes: Partial<Picture> | null
  /** The HTTP request for the same operation. NAME stands for the picture, and a query may follow. */
  readonly route: `${'POST' | 'DELETE'} /${string}`
  readonly body?: (filename: string) => FormData | Blob
}

const BYTES = { size: 3, sha256: 'ab'.repeat(32) }

const EXAMPLES: { readonly [Kind in Operation['kind']]: Example<Kind> } = {
  delete: { operation: { kind: 'delete' }, changes: null, route: 'DELETE /delete-2pc/NAME' },
  like: { operation: { kind: 'like' }, changes: { likes: 5 }, route: 'POST /like/NAME' },
  upload: {
    operation: { kind: 'upload', ...BYTES, uploadTime: 77 },
    changes: { ...BYTES, uploadTime: 77, blob: 'new', likes: 0 },
    route: 'POST /upload',
    body(filename) {
      const form = new FormData()
      form.set('file', new Blob(['new']), filename)
      return form
    },
  },
}

function fromCheckpoint({ state }: Participant): Participant {
  return participant([], {}, parseStored(stringifyStored(state.snapshot())) as ParticipantSnapshot)
}

for (const [kind, { operation, changes, route }] of Object.entries(EXAMPLES)) {
  test(`${kind} arrives as it was sent, with and without If-Match`, () => {
    const { requestSerialize, requestDeserialize } = pictureService.definition.VoteRequest
    for (const sent of [operation, { ...operation, ifMatch: '*' } as const]) {
      const args = requestDeserialize(
        requestSerialize(encodeVoteRequest(voteRequest({ operation: sent }))),
      )
      assert.deepEqual(decodeVoteRequest(args, []).operation, sent)
      assert.equal(operationName(args.operation), kind)
    }
  })

  test(`${kind} takes effect once, with a checkpoint and a duplicate message in each phase`, () => {
    const expected = changes === null ? undefined : picture(changes)
    let node = participant()
    for (const attempt of ['first', 'second']) {
      const last = vote(node, voteRequest({ operation }), { ...BYTES, blob: 'new' }).at(-1)
      assert(last?.kind === 'vote' && last.vote.granted, `the ${attempt} vote is no`)
      assert.equal(last.vote.likes, (expected ?? picture()).likes)
      node = fromCheckpoint(node)
      assert.deepEqual(node.state.pictures.get('a.png'), picture())
    }
    for (const _attempt of ['first', 'second']) {
      decide(node, decision('GlobalCommit'))
      node = fromCheckpoint(node)
      assert.deepEqual(node.state.pictures.get('a.png'), expected)
    }
  })

  test(`a new field of ${kind} tells two requests apart, in any order of the fields`, () => {
    const [one, same, other] = [
      { ...operation, x: 1, y: 2 },
      { y: 2, x: 1, ...operation },
      { ...operation, x: 1, y: 3 },
    ]
    assert.equal(fingerprintOf('a.png', one), fingerprintOf('a.png', same))
    assert.notEqual(fingerprintOf('a.png', one), fingerprintOf('a.png', other))
    assert.deepEqual([isSameOperation(one, same), isSameOperation(one, other)], [true, false])
  })

  test(`the route of ${kind} is in the manual`, () => {
    const [path = ''] = route.split('?')
    const manual = readFileSync(new URL('../../../docs/HTTP.md', import.meta.url), 'utf8')
    assert(manual.includes(path), `docs/HTTP.md does not mention ${path}`)
  })
}

test('every operation has a route, and a retry after a crash of all nodes gets the first outcome', async () => {
  await using cluster = await PictureCluster.start({ participants: 1, env: NO_VOTE_TIMEOUT })
  const sendAll = async () => {
    const transactions: unknown[] = []
    for (const [kind, { route, body, changes }] of Object.entries(EXAMPLES)) {
      const [method = '', path = ''] = route.replace('NAME', kind).split(' ')
      const init = { headers: { 'idempotency-key': kind }, body: body?.(kind) ?? null }
      const answer = await cluster.request(method, path, init)
      const told = `${route} answered ${JSON.stringify(answer.body)}`
      assert.equal(answer.status, 200, `${told}. See picture-2pc/coordinator/http/app.ts`)
      await eventually('nothing is in doubt', async () => (await cluster.inDoubt()) === 0)
      const listed = (await cluster.get('/list')).body[kind] as { likes: number } | undefined
      assert.equal(listed?.likes, changes === null ? undefined : picture(changes).likes, told)
      transactions.push(answer.body['transaction_id'] ?? assert.fail(told))
    }
    return transactions
  }
  for (const kind of Object.keys(EXAMPLES)) {
    await cluster.upload(kind, 'old')
    for (let likes = 0; likes < picture().likes; likes++) await cluster.like(kind)
  }
  const first = await sendAll()
  await Promise.all(cluster.all.map((child) => child.end('SIGKILL')))
  for (const child of cluster.all) child.start()
  await cluster.ready()
  assert.deepEqual(await sendAll(), first)
})

test('the kind and the hash of an upload tell two requests apart, and its time does not', () => {
  const upload = EXAMPLES.upload.operation
  for (const [what, one, other, isSame] of [
    ['kind', { kind: 'like' }, { kind: 'delete' }, false],
    ['hash', upload, { ...upload, sha256: 'cd'.repeat(32) }, false],
    ['time', upload, { ...upload, uploadTime: 78 }, true],
  ] as const) {
    assert.equal(isSameOperation(one, other), isSame, `operations with another ${what}`)
    assert.equal(
      fingerprintOf('a.png', one) === fingerprintOf('a.png', other),
      isSame,
      `fingerprints with another ${what}`,
    )
  }
})

test('every tag of If-Match counts in a fingerprint', () => {
  const [a, b, c] = ['a'.repeat(64), 'b'.repeat(64), 'c'.repeat(64)]
  const conditions = ['*', [], [a], [a, b], [a, c], [c, b]] as const
  const fingerprints = conditions.map((ifMatch) =>
    fingerprintOf('a.png', { kind: 'like', ifMatch }),
  )
  assert.equal(new Set(fingerprints).size, conditions.length)
})

test('fingerprints are those that the releases have stored', () => {
  const upload = { ...EXAMPLES.upload.operation, onlyNew: true, ifMatch: '*' } as const
  assert.equal(fingerprintOf('a.png', { kind: 'like' }), 'like a.png')
  assert.equal(
    fingerprintOf('a.png', upload),
    `upload a.png ${BYTES.sha256} new/if aEiIwOuxfzdCmLZe4oB1JsBmCUxwG8x-u-HBCV9JT8E`,
  )
})

test('each new operation raises the version of the protocol', () => {
  const inVersion3 = ['delete', 'like', 'upload']
  const least = 3 + Object.keys(OPERATIONS).filter((kind) => !inVersion3.includes(kind)).length
  assert(
    PROTOCOL_VERSION >= least,
    `PROTOCOL_VERSION in picture-2pc/shell/wire.ts must be ${least}`,
  )
})
