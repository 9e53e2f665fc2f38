import assert from 'node:assert/strict'
import { test } from 'node:test'
import { commit } from '../commit/stages.ts'
import { World } from '../simulation/world.ts'
import { Solution } from './solution.ts'
import { linesOf } from './usage-error.ts'

/** Starts one node, and fires a timer after 1.5 s. Returns what the node prints, or the line and text of its error. */
function outcomeOf(source: string, path = '/my files (1)/mine.ts'): string {
  try {
    const solution = new Solution(source, path, ['onTimer'])
    const { createJudge } = commit
    const world = new World({ solution, ids: ['C'], seed: 0, isTraced: true, createJudge })
    world.node('C').setTimer('test', 1500)
    world.fireTimers(world.node('C'), 0)
    const { failure, trace } = world
    if (failure !== null) return `${linesOf(failure.error, path)[0]}: ${failure.text}`
    return trace?.flatMap(({ prints }) => prints).join('\n') ?? ''
  } catch (error) {
    return `${linesOf(error, path)[0]}: ${(error as Error).message}`
  }
}

/** The code begins in line 5, below some types. */
const inHandler = (code: string) =>
  outcomeOf(`interface Entry {\n  term: number\n}\nexport function onTimer(): void {\n${code}\n}`)

test('a handler may be declared or exported in any way, in both languages', () => {
  for (const source of [
    'function onTimer() { console.log(1) } // no newline',
    '\ufeffconst onTimer = () => console.log(1)\r\n',
    '#!/usr/bin/env node\nexport const onTimer = () => console.log(1)',
    'const tick = () => console.log(1); export { tick as onTimer }',
    'export default new (class { #one = 1; onTimer() { console.log(this.#one) } })()',
    'module.exports = { onTimer() { console.log(1) } }',
    'const process = 1, require = console.log; function onTimer() { require(process) }',
  ]) {
    for (const path of ['/mine.js', '/mine.ts']) assert.equal(outcomeOf(source, path), '1', source)
  }
})

test('TypeScript may import types, and have enums and parameter properties', () => {
  const source = `import type { A } from './a.ts'; import { type B, C } from './b.ts'
    enum Role { Leader = 'leader' }
    class Box<T> { constructor(readonly value: T) {} }
    const onTimer = (_: A | B | C) => console.log(new Box<Role>(Role.Leader satisfies Role).value!)`
  assert.equal(outcomeOf(source), 'leader')
})

test('every way to export variables declares them all', () => {
  for (const declaration of [
    'export const LOW = 150, HIGH = 300',
    'export const LOW = 150,\r\n  HIGH = 2 * LOW',
    'export let LOW, HIGH = 299\nLOW = 150; HIGH++',
    'const both = { LOW: 150, HIGH: 300 }\nexport const { LOW, HIGH } = both',
    'const both = [150, 300]\nexport var [LOW, HIGH] = both',
    'export const LOW = 150; export const twice = (n) => 2 * n, HIGH = twice(LOW)',
  ]) {
    const source = `${declaration}\nexport const one = 1, onTimer = () => console.log(LOW, HIGH)`
    for (const path of ['/mine.js', '/mine.ts'])
      assert.equal(outcomeOf(source, path), '150 300', source)
  }
})

test('a statement that is removed does not join its neighbours', () => {
  for (const removed of [
    'type A = number',
    '/** A pair. */ export type A<T> = {\n  type: T\n}',
    'interface A {}',
    'declare const other: number',
    'declare function other(): void',
    'namespace A {\n  export type B = 1\n}',
    "import {\n  type A,\n} from './a.ts'",
    'export {}',
    'type A = 1\ntype B = 2',
    '  // Indented.\n  type A = 1',
  ]) {
    for (const next of ['\n;[a] = [2]', '\r\n// Next.\r\n;(() => a++)()', ';\n[a] = [2]']) {
      const source = `let a = 1\n${removed}${next}\nconst onTimer = () => console.log(a)`
      assert.equal(outcomeOf(source), '2', source)
    }
  }
})

test('a string, a property or a variable that looks like such a statement stays as it is', () => {
  const text = '\nexport const a = 1, b = 2\ntype A = 1\n;['
  assert.equal(inHandler(`console.log(\`${text}\`)`), text)
  assert.equal(
    inHandler('const { type }: {\n  type: 1\n} = { type: 1 }\nconsole.log(\n  type as 1)'),
    '1',
  )
})

test('a line inside a type that looks like such a statement does not divide the code around it', () => {
  for (const type of [
    '{\n  /*\n    type of the message\n  */\n  type: string\n}',
    '{ /*\r\nexport const it */ }',
    '`\ninterface name`',
    '(type: unknown) =>\n  type is string',
    '<\n  module extends string>() => void',
  ]) {
    for (const code of [
      `function f(n: ${type}) { return n }\nconst a = f(2)`,
      `function f<T extends ${type}>(n: T) { return n }\nconst a = f(2)`,
      `const a: ${type} = 2`,
      `const a = 1 as [${type}] + 1`,
    ]) {
      assert.equal(inHandler(`${code}\nconsole.log(a)`), '2', code)
    }
  }
})

for (const [code, printed] of [
  ['console.log(+new Date(), Date.now(), performance.now(), +new Date(7))', '1500 1500 1500 7'],
  [
    "console.log('%d:', 2, new Set(['a']), new Map([[1, 2]]))",
    "2: Set(1) { 'a' } Map(1) { 1 => 2 }",
  ],
  ['a: b: for (const i of [1, 2]) for (;;) { console.log(i); continue a }', '1\n2'],
  ['let i = 0\nif (i) while (i) i--\nelse do i++\nwhile (i < 3)\nconsole.log(i)', '3'],
  ['[1].forEach(function (n) { console.log(this + n) }, 2)', '3'],
  ['let n = 0; while (n < 1e6) n++; console.log(n)', '1000000'],
] as const) {
  test(`this works as usual: ${JSON.stringify(code)}`, () => assert.equal(inHandler(code), printed))
}

for (const [code, sentence] of [
  ['for (;;);', /endless loop/],
  ['try { for (let all = [1]; ; ) all = all.concat(all) } catch {}', /endless loop/],
  [
    'const all = []; while (true) {\nfor (let i = 0; i < 20; i++) all.push(Array(1e4).fill(i)) }',
    /endless loop/,
  ],
  ['new Set([1]).forEach((n, _, all) => { all.delete(n); all.add(n) })', /endless loop/],
  ['while (true) io.persist(1)', /endless loop/],
  ['const again = () => again(); again()', /endless recursion/],
  ['await 0', /cannot use async, await/],
  ['const later = async () => {}', /cannot use async, await/],
  ['new Promise(() => {})', /or promises/],
  ['Promise.resolve().then(() => {})', /or promises/],
  ["require('node:fs')", /cannot use require/],
  ["import('node:fs')", /import anything but types/],
  ["} import fs from 'node:fs'; { fs.rm", /import anything but types/],
  ['setTimeout(() => {}, 1)', /use io.setTimer/],
  ['process.exit()', /throw an error instead/],
  ['const a = (1;', /Syntax error/],
  ['} const io = 1; {', /Syntax error.*'io'/],
  ['votedfor = 1', /votedfor is not defined/],
  ['io.persist({ votes: new Set() })', /"votes" is a Set or Map/],
  ["io.send(io.id, { type: 'Hello' })", /'C' is not one of io.peers/],
  ["io.setTimer(100, 'election')", /needs a name and milliseconds/],
] as const) {
  test(`this gets one sentence with its line: ${JSON.stringify(code)}`, () => {
    const outcome = inHandler(code)
    assert.match(outcome, /^5: .*\.$/)
    assert.match(outcome, sentence)
  })
}
