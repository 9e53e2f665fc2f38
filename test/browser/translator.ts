import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'

/** How a translator treats the text nodes of an element: it replaces each, wraps each, or first joins neighbours. */
export type Manner = 'replace' | 'wrap' | 'join'

/**
 * A stand-in for a browser's translator, which follows the page. Its language is English in capital letters.
 * Before each round it compares the page with the tree that Preact has drawn, whose children are in `__k`.
 */
export async function translate(page: Page, manner: Manner): Promise<void> {
  await page.evaluate(`setInterval(() => {
    const textOf = (node) => node == null ? '' : node.type === null ? String(node.props) : (node.__k ?? []).map(textOf).join('')
    const [drawn, shown] = [textOf(app.__k), app.textContent]
    const at = drawn.split('').findIndex((letter, place) => letter !== shown[place])
    if (drawn !== shown) window.stale ??= [drawn, shown].map((text) => text.slice(Math.max(0, at - 40), at + 40))
    for (const parent of document.querySelectorAll('#app :not(font, font *, option)')) {
      if (parent.closest('[translate]')?.getAttribute('translate') === 'no') continue
      const texts = () => [...parent.childNodes].filter((node) => node instanceof Text && node.data.trim() !== '')
      if (${manner === 'join'} && texts().length > 0) parent.normalize()
      for (const text of texts()) {
        const font = document.createElement('font')
        font.style.textTransform = 'uppercase'
        text.replaceWith(font)
        font.append(${manner === 'wrap'} ? text : text.data)
      }
    }
  }, 50)`)
}

/** All that the stand-in has translated. Fails if the page has ever shown a stale text. */
export async function translatedText(page: Page): Promise<string> {
  await page.waitForTimeout(200)
  assert.equal(await page.evaluate('window.stale'), undefined)
  return (await page.locator('font').allTextContents()).join('\n')
}
