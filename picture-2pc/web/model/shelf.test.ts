import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { type ListPage, type Picture, pageOf, Shelf } from './shelf.ts'

const entry = {
  likes: 1,
  upload_time: '2026-01-01T00:00:00Z',
  nodes: ['grpc-node1'],
  size: 5,
  etag: '"1"',
}

function page(names: readonly string[], next: string | null): ListPage {
  return pageOf(Object.fromEntries(names.map((name) => [name, entry])), next, [])
}

function put(shelf: Shelf, name: string, picture: Picture | null, silent: readonly string[] = []) {
  shelf.put(name, { picture, silent })
}

function names(shelf: Shelf): string[] {
  return shelf.pictures.map(({ name }) => name)
}

test('gallery: results of the paginated picture listing are merged in order, and refetching one part updates only that part', () => {
  const shelf = new Shelf()
  shelf.take('', page(['a', 'b'], 'b'))
  shelf.take('b', page(['c', 'd'], null))
  assert.deepEqual([names(shelf), shelf.next], [['a', 'b', 'c', 'd'], null])
  shelf.take('', page(['b'], 'b'))
  assert.deepEqual([names(shelf), shelf.next], [['b', 'c', 'd'], null])
  shelf.take('b', page(['c'], null))
  assert.deepEqual(names(shelf), ['b', 'c'])
})

test('gallery: live updates keep the paginated picture list sorted, and skip a new picture that belongs on a page not yet loaded', () => {
  const shelf = new Shelf()
  shelf.take('', page(['a', 'm'], 'm'))
  const [found] = page(['f'], null).pictures
  assert.ok(found !== undefined)
  put(shelf, 'f', found)
  assert.deepEqual(names(shelf), ['a', 'f', 'm'])
  put(shelf, 'f', { ...found, likes: 9, size: null, uploadedAt: '' })
  const { likes, size, uploadedAt } = shelf.pictures[1] ?? {}
  assert.deepEqual([likes, size, uploadedAt], [9, 5, entry.upload_time])
  put(shelf, 'z', { ...found, name: 'z' })
  assert.deepEqual(names(shelf), ['a', 'f', 'm'])
  put(shelf, 'f', null)
  put(shelf, 'q', null)
  assert.deepEqual(names(shelf), ['a', 'm'])
})

test('gallery: a picture has the tag of each copy, and other bytes inherit no size, time or likes', () => {
  const shelf = new Shelf()
  shelf.take('', page(['a'], null))
  const replaced = { nodes: ['n1', 'n2'], etag: '"2"', other_etags: { n2: '"3"' } }
  put(shelf, 'a', pageOf({ a: replaced }, null, ['n3']).pictures[0] ?? null)
  const { size, uploadedAt, likes, copies } = shelf.pictures[0] ?? {}
  assert.deepEqual([size, uploadedAt, likes], [null, '', 0])
  assert.deepEqual(copies, [
    { node: 'n1', etag: '"2"' },
    { node: 'n2', etag: '"3"' },
  ])
})

test('gallery: a picture that is not found stays while its only holder is silent, also one that is pinned beyond the list', () => {
  for (const name of ['a', 'z']) {
    const shelf = new Shelf()
    shelf.take('', page([], 'm'))
    shelf.pin(name)
    put(shelf, name, page([name], null).pictures[0] ?? null)
    for (let time = 0; time < 2; time += 1) put(shelf, name, null, ['grpc-node1'])
    const { nodes, silent, copies } = shelf.shown[0] ?? {}
    assert.deepEqual([nodes, silent, copies?.length], [[], ['grpc-node1'], 1])
    put(shelf, name, null, ['grpc-node2'])
    assert.deepEqual(shelf.shown, [])
  }
})

test('gallery: after any changes the names are sorted, and each is there once', () => {
  const name = fc.constantFrom('a', 'b', 'B', 'ä', '😀', '<script>', 'z')
  fc.assert(
    fc.property(fc.array(fc.tuple(name, fc.boolean())), (steps) => {
      const shelf = new Shelf()
      shelf.take('', page([], null))
      const held = new Set<string>()
      for (const [each, there] of steps) {
        const [found] = page([each], null).pictures
        put(shelf, each, there && found !== undefined ? found : null)
        if (there) held.add(each)
        else held.delete(each)
      }
      assert.deepEqual(names(shelf), [...held].sort())
    }),
  )
})

test('gallery: pictures pinned to the top appear first and only once, even if pagination has not reached them yet', () => {
  const shelf = new Shelf()
  const found = (name: string) => ({
    name,
    likes: 0,
    size: 1,
    uploadedAt: '',
    nodes: [],
    silent: [],
    copies: [],
  })
  const shown = () => shelf.shown.map(({ name }) => name).join('')
  const read = () => shelf.take('', { pictures: [...'abc'].map(found), next: 'c', silent: [] })
  read()
  for (const name of 'bz') {
    shelf.pin(name)
    put(shelf, name, found(name))
  }
  read()
  assert.deepEqual([shown(), shelf.unlisted], ['zbac', ['z']])
  put(shelf, 'z', null)
  assert.equal(shown(), 'bac')
  for (let count = 0; count < 100; count += 1) shelf.pin(`x${count}`)
  assert.deepEqual([shown(), shelf.unlisted.length], ['abc', 24])
})

test('gallery: pictures and likes do not vanish from the page while only an out-of-date participant is reachable', () => {
  const shelf = new Shelf()
  const after = (body: object, silent: readonly string[]) => {
    shelf.take('', pageOf(body, null, silent))
    return shelf.pictures.map(({ name, likes }) => `${name} ${likes}`)
  }
  const nodes = ['n1', 'n2']
  after({ a: { nodes: ['n2'] }, b: { nodes, likes: 3 }, deleted: { nodes } }, [])
  const behind = { b: { nodes: ['n1'], likes: 2 } }
  assert.deepEqual(after(behind, ['n2']), ['a 0', 'b 3'])
  assert.deepEqual(after(behind, ['n2']), ['a 0', 'b 3'])
  assert.deepEqual(after(behind, []), ['b 2'])
})
