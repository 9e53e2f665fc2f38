import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { type ListPage, pageOf, Shelf } from './shelf.ts'

const entry = { likes: 1, upload_time: '2026-01-01T00:00:00Z', nodes: ['grpc-node1'], size: 5 }

function page(names: readonly string[], next: string | null): ListPage {
  return pageOf(Object.fromEntries(names.map((name) => [name, entry])), next, [])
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
  shelf.put('f', found)
  assert.deepEqual(names(shelf), ['a', 'f', 'm'])
  shelf.put('f', { ...found, likes: 9, size: null, uploadedAt: '' })
  const { likes, size, uploadedAt } = shelf.pictures[1] ?? {}
  assert.deepEqual([likes, size, uploadedAt], [9, 5, entry.upload_time])
  shelf.put('z', { ...found, name: 'z' })
  assert.deepEqual(names(shelf), ['a', 'f', 'm'])
  shelf.put('f', null)
  shelf.put('q', null)
  assert.deepEqual(names(shelf), ['a', 'm'])
})

test('gallery: replacing a picture increments its cache-busting counter, and refreshing the picture list does not reset that counter', () => {
  const shelf = new Shelf()
  shelf.take('', page(['a'], null))
  assert.equal(shelf.pictures[0]?.generation, 0)
  shelf.renew('a')
  shelf.take('', page(['a'], null))
  assert.equal(shelf.pictures[0]?.generation, 1)
})

test('gallery: the page treats a picture as overwritten when its upload time changes, but not when a missing upload time is filled in', () => {
  const shelf = new Shelf()
  shelf.take('', page(['a'], null))
  const [found] = page(['a'], null).pictures
  assert.ok(found !== undefined)
  shelf.renew('a')
  shelf.put('a', { ...found, size: null, uploadedAt: '' })
  const { size, uploadedAt, generation } = shelf.pictures[0] ?? {}
  assert.deepEqual([size, uploadedAt, generation], [null, '', 1])
  shelf.take('', page(['a'], null))
  assert.equal(shelf.pictures[0]?.generation, 1, 'what is told at last is no news of other bytes')
  const later = { ...entry, upload_time: '2026-02-02T00:00:00Z' }
  shelf.take('', pageOf({ a: later }, null, []))
  assert.equal(shelf.pictures[0]?.generation, 2)
  shelf.clear()
  shelf.take('', pageOf({ a: later }, null, []))
  assert.equal(shelf.pictures[0]?.generation, 2, 'a search forgets nothing')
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
        shelf.put(each, there && found !== undefined ? found : null)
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
  })
  const shown = () => shelf.shown.map(({ name }) => name).join('')
  const read = () => shelf.take('', { pictures: [...'abc'].map(found), next: 'c', silent: [] })
  read()
  for (const name of 'bz') {
    shelf.pin(name)
    shelf.put(name, found(name))
  }
  read()
  assert.deepEqual([shown(), shelf.unlisted], ['zbac', ['z']])
  shelf.put('z', null)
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
