import assert from 'node:assert/strict'
import { test } from 'node:test'
import { likesOfUpload } from './messages.ts'
import { Pictures } from './pictures.ts'

const holding = (likes: number | null) =>
  new Pictures(
    new Map(
      likes === null ? [] : [['a', { size: 1, sha256: 'ab', blob: 'old', likes, uploadTime: 1 }]],
    ),
  )

const upload = (sha256: string, count: { readonly likes?: number }) =>
  ({
    filename: 'a',
    blob: 'new',
    operation: { kind: 'upload', size: 1, sha256, uploadTime: 2, ...count },
  }) as const

const staged = (sha256: string, likes: number) => ({ blob: 'new', size: 1, sha256, likes })

test('an upload leaves the same likes on all copies: the highest count for the same bytes, and 0 for others', () => {
  const counts = [null, 0, 3, 7]
  for (const before of counts.flatMap((a) => counts.flatMap((b) => counts.map((c) => [a, b, c])))) {
    for (const sha256 of ['ab', 'other']) {
      const nodes = before.map(holding)
      const change = upload(sha256, likesOfUpload(nodes.map((each) => each.likesOf('a', sha256))))
      const expected = sha256 === 'ab' ? Math.max(...before.map(Number)) : 0
      for (const node of nodes) {
        assert.deepEqual(node.promise(change, staged(sha256, node.likesOf('a', sha256))), {
          blob: 'new',
        })
        assert.equal(node.report(change).likes, expected)
        node.commit(change)
        assert.equal(node.byName.get('a')?.likes, expected, `${before}`)
      }
    }
  }
})

test('a like between Stage and the vote is kept', () => {
  const node = holding(4)
  node.commit(upload('ab', { likes: 3 }))
  assert.equal(node.byName.get('a')?.likes, 4)
})

test('the likes of a picture that was deleted between Stage and the vote do not come back', () => {
  assert.equal(
    holding(null).promise(upload('ab', likesOfUpload([3, 3, 0])), staged('ab', 3)),
    'PICTURE_LOCKED',
  )
  const [node, change] = [holding(null), upload('ab', likesOfUpload([3, 3, 3]))]
  assert.deepEqual(node.promise(change, staged('ab', 3)), { blob: 'new' })
  assert.equal(node.report(change).likes, 0)
})

test('the record of an upload without a count replays to 0', () => {
  const node = holding(3)
  node.commit(upload('ab', {}))
  assert.equal(node.byName.get('a')?.likes, 0)
})
