// Follows docs/BREAK-A-RULE.md as a reader does, with its edits, in a copy of the project that has a song and a picture.
// PACE_MS=15000 takes that long to read before each block.
import assert from 'node:assert/strict'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '../support/child.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import { copyOfSources, edit } from '../support/working-copy.ts'
import { CLONE, OWN, Reader, ROOT, SECTIONS, type Way } from './reader.ts'

const PACE_MS = Number(process.env['PACE_MS'] ?? 0)

/** What the page says in prose: for each experiment, what holds after each block of lines. */
const CLAIMS: Record<string, ((reader: Reader) => Promise<unknown>)[]> = {
  '1. Some votes suffice': [
    async (reader) => {
      const trace = await reader.run(`curl 'localhost:5001/trace?of=transaction'`)
      assert.match(trace, /there is no yes vote on the disk there/)
    },
  ],
  '2. Two of five are a majority': [
    async (reader) => {
      await reader.hasSongs(1, 'left')
      await reader.hasSongs(3, 'right')
      assert.equal(JSON.parse(await reader.run('curl localhost:18081/status')).role, 'leader')
    },
    async (reader) => {
      await reader.haveStopped(2)
      await reader.hasSongs(3, 'right')
      if (reader.way === 'with Docker') return
      const advice = await reader.run('npm run doctor || true')
      assert.match(
        advice.replace(/\s+/g, ' '),
        /Acknowledged writes are lost: .* The usual cause is/,
      )
    },
  ],
  '3. Voters ignore logs': [
    async (reader) => {
      for (const node of [2, 3, 4]) await reader.hasSongs(node, 'lost')
      await reader.hasSongs(5)
    },
    async (reader) => {
      await reader.haveStopped(3)
      assert.doesNotMatch(reader.screen.split('Node 5 Won')[0] ?? '', /Node 5 Applying .*ADD/)
    },
  ],
}

/** `prepare` gets each of the two folders before its first start. */
export async function followPage(
  context: TestContext,
  way: Way,
  prepare: (folder: string) => Promise<unknown>,
): Promise<void> {
  // Two winners come only by chance, so the advice for them is checked in every run.
  assert.match(SECTIONS.find((each) => each.startsWith('2. ')) ?? '', /try again/)
  const own = copyOfSources(join(temporaryFolder('rules-'), OWN))
  const clone = join(own, '..', CLONE)
  for (const name of ['.dockerignore', '.env', '.gitignore', '.npmrc']) {
    cpSync(join(ROOT, name), join(own, name))
  }
  const reader = new Reader(way, own)
  context.after(() => reader.stop())
  await reader.run(
    'git init -q && git add . && git -c user.name=test -c user.email=test commit -qm test',
  )
  await prepare(own)
  await reader.start(way === 'with Docker' ? 'docker compose up --build' : 'npm start')
  await reader.run(`curl -fF 'file=@samples/demo.png;filename=mine.png' localhost:5001/upload`)
  await reader.call(1, `AddTrack -d '{"id":"mine","title":"Mine"}'`)
  if (way === 'with Docker') await reader.run('docker compose up --build -d raft-node6')
  await reader.stop()

  await reader.run(reader.commands('Make a second clone'))
  if (way === 'with Docker') assert.equal(await reader.run('docker ps -aqf name=raft-node6'), '')
  await prepare(clone)
  reader.folder = clone
  for (const title of Object.keys(CLAIMS)) {
    await context.test(title, () => experiment(reader, title))
    await reader.undo()
  }

  reader.folder = own
  await reader.start(`cd ../${CLONE}\n${reader.commands('The way back')}`)
  await reader.hasSongs(1, 'mine')
  const pictures = JSON.parse(await reader.run('curl localhost:5001/list'))
  assert.deepEqual(Object.keys(pictures), ['mine.png'])
}

async function experiment(reader: Reader, title: string, attempt = 1): Promise<void> {
  const section = SECTIONS.find((each) => each.startsWith(title)) ?? ''
  const [, path = '', before = '', after = '', quickTest = ''] =
    /In \[`(.*?)`.*?\n-(.*?)\n\+(.*?)\n.*`(npm test .*?)`/s.exec(section) ?? []
  edit(reader.folder, path, `${before}\n`, `${after}\n`)
  await reader.start(reader.commands('Run an experiment'))
  if (reader.hasTwoWinners()) {
    assert(section.includes('try again') && attempt < 5, reader.screen)
    await reader.undo()
    return experiment(reader, title, attempt + 1)
  }

  const claims = [...(CLAIMS[title] ?? [])]
  for (const { language, text } of reader.blocks(title)) {
    if (language === 'sh') {
      await sleep(PACE_MS)
      reader.screen = ''
      const printed = await reader.run(text)
      reader.screen += printed
    } else if (language === 'text') {
      for (const line of text.split('\n')) {
        const pattern = new RegExp(
          line.replace(/[.*+?^${}()|[\]\\]/g, '\\$&').replaceAll('…', '.+'),
        )
        await eventually(line, (see) => pattern.test(see(reader.screen)))
      }
      await claims.shift()?.(reader)
    }
  }
  assert.equal(claims.length, 0)
  if (reader.way === 'with Docker') return
  await reader.stop()
  await assert.rejects(reader.run(quickTest), { code: 1, stdout: /AssertionError/ })
}
