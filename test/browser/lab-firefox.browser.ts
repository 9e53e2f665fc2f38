import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/child.ts'
import { Firefox, findFirefox } from './firefox.ts'
import { byId, type Click, LAB, PLAYS, stepsDone } from './lab-page.ts'

const program = findFirefox()
const skip = program === null ? 'no Firefox on this machine' : false

async function does(firefox: Firefox, click: Click): Promise<void> {
  if ('node' in click) {
    await firefox.click(byId(`node-${click.node}`))
    if (click.hand !== undefined) await firefox.click(byId(`do-${click.hand}`))
  } else if ('line' in click) {
    await firefox.click(byId(`line-${click.line}`))
  } else if ('button' in click) {
    await firefox.click(byId(click.button))
  } else {
    const stopped = `document.querySelector('${byId('play')}').ariaLabel === 'Play'`
    const script = click.until === 'stopped' ? stopped : stepsDone(click.until)
    await eventually(script, async (see) => see(await firefox.evaluate(script)) === true)
  }
}

for (const lesson of ['lose-no-song', 'in-doubt']) {
  test(`lab: the lesson ${lesson} can be completed in Firefox`, { skip }, async () => {
    const play = PLAYS.find((each) => each.lesson === lesson)
    assert(play !== undefined && program !== null)
    await using firefox = await Firefox.open(program, LAB)
    await firefox.click(byId('lessons'))
    await firefox.click(byId(`lesson-${lesson}`))
    for (const click of play.clicks) await does(firefox, click)
    const learned = `document.querySelector('${byId('learned')}') !== null`
    await eventually(learned, async (see) => see(await firefox.evaluate(learned)) === true)
    assert.equal(await firefox.evaluate(`document.querySelectorAll('.lamp.out').length`), 0)
  })
}
