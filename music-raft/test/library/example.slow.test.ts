import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  cp,
  lstat,
  mkdir,
  readdir,
  readFile,
  rename,
  rm,
  symlink,
  writeFile,
} from 'node:fs/promises'
import { join } from 'node:path'
import { text as textOf } from 'node:stream/consumers'
import { type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually, type See } from '../../../test/support/child.ts'
import { whyNoDisks } from '../../../test/support/disk-mount.ts'
import { watchProcess } from '../../../test/support/leftovers.ts'
import { freePorts } from '../../../test/support/ports.ts'
import type { RaftStatus } from '../../library/index.ts'
import { exampleProject } from '../../library/test/example.ts'

const IDS = [1, 2, 3]
const whyNoMounts = await whyNoDisks()

/** Three servers of the example, which do not run yet. */
async function servers(context: TestContext) {
  const folder = exampleProject()
  const [httpPorts, raftPorts] = [await freePorts(3), await freePorts(3)]
  const processes = new Map<number, ChildProcess>()
  context.after(() => {
    for (const child of processes.values()) child.kill('SIGKILL')
  })
  const argumentsOf = (id: number) => [id, httpPorts[id - 1], ...raftPorts].map(String)
  const start = (id: number, ...options: string[]) => {
    const words = ['server.mjs', ...argumentsOf(id), ...options]
    const child = spawn(process.execPath, words, { cwd: folder, stdio: ['ignore', 'ignore', 2] })
    processes.set(id, watchProcess(child))
  }
  const end = (id: number, signal: NodeJS.Signals) => {
    const child = processes.get(id) ?? assert.fail()
    child.kill(signal)
    return once(child, 'exit')
  }
  const ask = async (id: number, method: string, key: string, body?: string) => {
    const url = `http://127.0.0.1:${httpPorts[id - 1]}/${key}`
    const response = await fetch(url, { method, body: body ?? null })
    return [response.status, await response.text()] as const
  }
  const statusOf = (id: number) =>
    ask(id, 'GET', '').then(
      ([, body]) => JSON.parse(body) as RaftStatus,
      () => null,
    )
  const allReady = (ids = IDS) =>
    eventually('all are ready', async (see) =>
      see(await Promise.all(ids.map(statusOf))).every((status) => status?.ready),
    )
  const run = async (...words: string[]): Promise<string> => {
    const child = watchProcess(spawn(process.execPath, words, { cwd: folder }))
    return (await Promise.all([textOf(child.stdout), textOf(child.stderr)])).join('')
  }
  return { folder, raftPorts, run, argumentsOf, start, end, ask, statusOf, allReady }
}

test('examples/key-value survives kills and a wiped disk under writes', {
  timeout: 240_000,
}, async (context) => {
  const { folder, start, end, ask, statusOf, allReady } = await servers(context)
  const leader = async (): Promise<number> => (await statusOf(1))?.leader ?? leader()

  for (const id of IDS) start(id)
  let isWriting = true
  context.after(() => {
    isWriting = false
  })
  await allReady()
  assert.deepEqual(await ask(1, 'PUT', 'colour', '"blue"'), [204, ''])
  assert.deepEqual(await ask(2, 'GET', 'colour'), [200, '"blue"'])
  assert.equal((await ask(3, 'POST', 'colour', '1'))[0], 409)
  assert.equal((await ask(3, 'PUT', 'colour', 'no JSON'))[0], 400)
  assert.equal((await ask(3, 'DELETE', 'missing'))[0], 404)

  // Each writer counts on a key of its own. Only a call whose own node was killed may be in doubt.
  const writers = [...IDS, ...IDS].map((id, at) => ({ id, key: `n${at}`, sum: 0, inDoubt: 0 }))
  const writing = writers.map(async (writer) => {
    while (isWriting) {
      const [status, text] = await ask(writer.id, 'POST', writer.key, '1').catch((error) => {
        if (error.cause?.code !== 'ECONNREFUSED') writer.inDoubt += 1
        return [503, ''] as const
      })
      if (status === 200) {
        const added = Number(text) - writer.sum
        assert(added >= 1 && added <= 1 + writer.inDoubt, `${text} after ${JSON.stringify(writer)}`)
        Object.assign(writer, { sum: Number(text), inDoubt: 0 })
      } else assert.equal(status, 503, text)
      await sleep(status === 200 ? 2 : 50)
    }
  })
  const failed = Promise.all(writing)
  const progress = (of = writers) => {
    const before = of.map(({ sum }) => sum)
    const goOn = (see: See) => of.every(({ sum }, at) => see(sum) > (before[at] ?? 0) + 5)
    return Promise.race([failed, eventually('the writers go on', goOn)])
  }

  for (const isWiped of [false, true]) {
    await progress()
    const id = await leader()
    await end(id, 'SIGKILL')
    await progress(writers.filter((writer) => writer.id !== id))
    if (isWiped) await rm(join(folder, 'data', `${id}`), { recursive: true })
    start(id)
  }
  await progress()
  await Promise.all(IDS.map((id) => end(id, 'SIGKILL')))
  for (const id of IDS) start(id)
  await progress()
  isWriting = false
  await failed

  for (const id of IDS) {
    assert.deepEqual(await ask(id, 'GET', 'colour'), [200, '"blue"'])
    for (const { key, sum } of writers) assert.deepEqual(await ask(id, 'GET', key), [200, `${sum}`])
    assert.equal((await statusOf(id))?.diverged, false)
  }
  // nodemon sends this signal at every save, so the signal must not take a snapshot.
  assert.deepEqual(await end(1, 'SIGUSR2'), [null, 'SIGUSR2'])
  assert.deepEqual(await end(2, 'SIGTERM'), [0, null])
  assert.deepEqual(await end(3, 'SIGINT'), [0, null])
})

test('examples/key-value gets a changed command by the steps in snapshot.mjs, and an empty node joins', {
  timeout: 240_000,
}, async (context) => {
  const { folder, run, argumentsOf, start, end, ask, statusOf, allReady } = await servers(context)
  const snapshot = (id: number) => run('snapshot.mjs', ...argumentsOf(id))
  assert.match(await snapshot(1), /ENOENT/, 'without data, the script begins no cluster')
  for (const id of IDS) start(id)
  await allReady()
  assert.deepEqual(await ask(1, 'POST', 'n', '1'), [200, '1'])
  for (const id of IDS) assert.deepEqual(await ask(id, 'GET', 'n'), [200, '1'])

  await Promise.all(IDS.map((id) => end(id, 'SIGTERM')))
  await cp(join(folder, 'data'), join(folder, 'copy'), { recursive: true })
  assert.deepEqual(
    await Promise.all(IDS.map(snapshot)),
    IDS.map((id) => `Node ${id} is ready for the new code.\n`),
  )
  const file = join(folder, 'machine.mjs')
  const code = await readFile(file, 'utf8')
  await writeFile(file, code.replace('return before + amount', 'return { sum: before + amount }'))

  // This node stands for one that was down during the deploy.
  await rm(join(folder, 'data', '3'), { recursive: true })
  start(3, '--join')
  await eventually('node 3 waits for the leader', async (see) =>
    /^It waits for the leader/.test(see(await statusOf(3))?.notReadyBecause ?? ''),
  )
  for (const id of [1, 2]) start(id)
  await allReady()
  for (const id of IDS)
    assert.deepEqual(await ask(id, 'POST', 'n', '1'), [200, `{"sum":${id + 1}}`])
})

test('examples/key-value is recovered by the steps in recover.mjs, past empty replacement disks', {
  timeout: 240_000,
}, async (context) => {
  const { folder, raftPorts, run, start, end, ask, allReady } = await servers(context)
  const recover = (...words: string[]) => run('recover.mjs', '--ports', raftPorts.join(), ...words)
  for (const id of IDS) start(id)
  await allReady()
  assert.deepEqual(await ask(1, 'POST', 'n', '1'), [200, '1'])
  assert.deepEqual(await ask(2, 'GET', 'n'), [200, '1'])
  await Promise.all(IDS.map((id) => end(id, 'SIGTERM')))
  for (const id of ['1', '3']) await rm(join(folder, 'data', id), { recursive: true })
  await mkdir(join(folder, 'data', '3'))

  assert.match(await recover(), /data\/3: It holds no data.*leave this directory out.*--leave-out/s)
  assert.match(await recover('--leave-out', '3'), /Write --leave-out data\/2 for node 2/)
  assert.match(await recover('--leave-out', 'data/22'), /data.22 is not the directory of a node/)
  assert.match(await recover('--restor'), /^Unknown option.*The other options are/s)
  assert.match(await recover('--only', 'data/3', '--only', 'data/2'), /data\/3: It holds no data/)
  assert.match(
    await recover('--leave-out', 'data/3/'),
    /rows: 1,\s+missingMembers: \[ 1, 3 \].*are gone/s,
  )
  assert.match(await recover('--leave-out', 'data/3', '--restore'), /ready to start/)
  for (const id of IDS) start(id)
  await allReady()
  for (const id of IDS) assert.deepEqual(await ask(id, 'GET', 'n'), [200, '1'])
})

test('recover.mjs restores only the state that was checked, also if an option is forgotten', {
  timeout: 240_000,
}, async (context) => {
  const { folder, raftPorts, run, start, end, ask, allReady } = await servers(context)
  const recover = (...words: string[]) => run('recover.mjs', '--ports', raftPorts.join(), ...words)
  const checked = () => readFile(join(folder, 'recovered.backup'))
  const askAll = async (method: string, key: string, body?: string) => {
    for (const id of IDS) start(id)
    await allReady()
    const answer = await ask(1, method, key, body)
    await Promise.all(IDS.map((id) => end(id, 'SIGTERM')))
    return answer
  }
  await askAll('PUT', 'early', '1')
  await cp(join(folder, 'data', '1'), join(folder, 'copy'), { recursive: true })
  await askAll('PUT', 'late', '2')

  assert.match(await recover('--only', 'copy', '--file', 'other.backup'), /rows: 1,/)
  assert.match(await recover('--restore'), /No node was restored: recovered.backup does not exist/)
  assert.match(await recover('--only', 'copy'), /rows: 1,/)
  const before = await checked()
  assert.match(await recover('--restore'), /No node was restored.*first run it without --restore/s)
  assert.deepEqual(await checked(), before)
  assert.deepEqual((await readdir(join(folder, 'data'))).sort(), ['1', '2', '3'])

  assert.match(await recover(), /rows: 2,/)
  assert.match(await recover('--restore'), /ready to start/)
  assert.deepEqual(await askAll('GET', 'late'), [200, '2'])
})

test('recover.mjs leaves links and mount points in their places, and writes the file that it is told', {
  timeout: 240_000,
  skip: whyNoMounts ?? false,
}, async (context) => {
  const { folder, raftPorts, run, start, end, ask, allReady } = await servers(context)
  const recover = (...words: string[]) => run('recover.mjs', '--ports', raftPorts.join(), ...words)
  const at = (path: string) => join(folder, path)
  const isLink = async (path: string) => (await lstat(at(path))).isSymbolicLink()
  const count = async (expected: number, ids = IDS) => {
    for (const id of ids) start(id)
    await allReady(ids)
    assert.deepEqual(await ask(2, 'POST', 'n', '1'), [200, `${expected}`])
    await Promise.all(ids.map((id) => end(id, 'SIGTERM')))
  }
  const whileMounted = async (path: string, work: () => Promise<void>) => {
    execFileSync('mount', ['--bind', at(path), at(path)])
    await work().finally(() => execFileSync('umount', [at(path)]))
  }
  await count(1)

  const minority = await recover('--leave-out', 'data/3', '--file', 'other.backup')
  assert.match(minority, /missingMembers: \[ 3 \]/)
  assert.doesNotMatch(minority, /are gone/)
  const backups = (await readdir(folder)).filter((name) => name.endsWith('.backup'))
  assert.deepEqual(backups, ['other.backup'])

  const checkAndRestore = async (...words: string[]) => {
    assert.match(await recover(...words), /rows: 1,/)
    return recover(...words, '--restore')
  }
  await whileMounted('data/2', async () => {
    assert.match(await checkAndRestore(), /No node was restored: EBUSY.*mount point/s)
    assert.deepEqual((await readdir(at('data'))).sort(), ['1', '2', '3'])
  })
  await whileMounted('data', async () => assert.match(await recover('--restore'), /ready to start/))

  for (const [path, to] of [
    ['data/1', 'first'],
    ['data', 'disk'],
  ] as const) {
    await rename(at(path), at(to))
    await symlink(at(to), at(path))
  }
  assert.match(await checkAndRestore(), /ready to start.*first-old-.*disk.2-old-/s)
  assert.deepEqual([await isLink('data'), await isLink('data/1')], [true, true])

  await rm(at('first'), { recursive: true })
  const withoutFirst = () => checkAndRestore('--leave-out', 'data/1', '--file', 'last.backup')
  await count(2, [2, 3])
  assert.match(await withoutFirst(), /data.1 is a link to .*first, which is missing\. Create that/)
  await mkdir(at('first'))
  const earlier = await readFile(at('other.backup'))
  const another = await recover('--leave-out', 'data/1', '--restore', '--file', 'other.backup')
  assert.match(another, /No node was restored: this command gives another state than other.backup/)
  assert.deepEqual(await readFile(at('other.backup')), earlier)
  assert.match(await withoutFirst(), /ready to start/)
  assert.equal(await isLink('data/1'), true)
  await count(3)
})
