import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { temporaryFolder } from '../../../test/support/leftovers.ts'
import { run } from '../program.ts'
import { FakeCluster, FakeTerminal } from './fake-cluster.ts'

const VALUES = ['-vX3_ab9kLm', '-qZ1', '-qvZ', '-vh', '-v=1', '-v-json', '-q \n', '-x', '--title']

let cluster: FakeCluster
before(async () => {
  cluster = await FakeCluster.start(1)
})
after(() => cluster.stop())

async function cli(...words: string[]) {
  cluster.seen.length = 0
  cluster.tracks.length = 0
  const terminal = new FakeTerminal(cluster)
  const code = await run(words, terminal.environment, terminal)
  const { stdout, stderr } = terminal
  return { code, stdout, stderr, request: cluster.seen.at(-1)?.request ?? {} }
}

test('music-queue: an id, a title and an artist that begin with -q or -v arrive as they were typed', async () => {
  for (const value of VALUES) {
    const added = await cli('add', '--id', value, '--title', value, '--artist', value)
    const { id, title, artist } = added.request
    assert.deepEqual([added.code, id, title, artist], [0, value, value, value])
    assert.match(added.stderr, /sends RPC AddTrack/, 'no value is taken for --quiet')
    for (const command of [['remove'], ['metadata'], ['vote', '--up', 'true']]) {
      assert.equal((await cli(...command, '--id', value)).request['id'], value)
    }
  }
})

test('music-queue load: the headings of columns may begin with -q or -v', async () => {
  const file = join(temporaryFolder('columns-'), 'songs.csv')
  await writeFile(file, '-qa,-vb,-qc,-vd\nx1,Retry,Me,100\n')
  const columns = '--id-column -qa --title-column -vb --artist-column -qc --duration-column -vd'
  const { code, stderr } = await cli('load', file, ...columns.split(' '))
  assert.equal(code, 0, stderr)
  assert.deepEqual(
    cluster.tracks.map(({ id, title, artist, duration }) => [id, title, artist, duration]),
    [['x1', 'Retry', 'Me', 100]],
  )
})

test('music-queue: global options work at every place, also between an option and its value', async () => {
  const words = ['add', '--id', '-vX3', '--title', '-qZ1', '--artist', 'Me']
  const globals = ['-q', '-vq', '--quiet --json', '--timeout 9 -q', '--timeout=9 -q']
  for (const global of globals) {
    for (let at = 0; at <= words.length; at += 1) {
      const line = words.toSpliced(at, 0, ...global.split(' '))
      const { code, request, stdout, stderr } = await cli(...line)
      assert.deepEqual(
        [code, request['id'], request['title'], request['artist']],
        [0, '-vX3', '-qZ1', 'Me'],
        line.join(' '),
      )
      assert.doesNotMatch(stderr, /sends RPC/)
      assert.equal(stdout.startsWith('{'), global.includes('--json'))
    }
  }
})

test('music-queue: a value that is itself a global option needs an equals sign', async () => {
  for (const value of ['-v', '-q', '-qv', '--json']) {
    assert.equal((await cli('add', `--id=${value}`)).request['id'], value)
    assert.equal((await cli('add', '--id', value)).code, 2)
  }
})

test('music-queue: a word that is no value is still read as options, and a wrong value is quoted whole', async () => {
  assert.match((await cli('add', '--id', '1', '-qh')).stdout, /^Usage: /)
  assert.equal((await cli('add', '--id', '1', '--title', '--artist', '-vX')).code, 2)
  assert.equal((await cli('queue', '--all', '-vX')).code, 2)
  assert.match((await cli('add', '--id', '1', '--duration', '-v5')).stderr, /'-v5' is invalid/)
})
