import type { Page } from 'playwright-core'

/** An address with its port, or an error code of a socket or of gRPC. */
const SOCKET_WORDS =
  /\d+\.\d+\.\d+\.\d+|localhost:\d|\]:\d|\bE(CONN|HOST|NET|PIPE|TIMEDOUT|NOTFOUND|AI_|ADDR)|\bERR_|RST_STREAM|socket hang|Failed to fetch/

/** Watches the texts, tooltips and labels of a page from now on. The result lists those that ever had such words. */
export async function watchSocketWords(page: Page): Promise<() => Promise<readonly string[]>> {
  await page.evaluate(`{
    const found = (window.__socketWords = new Set())
    const look = (text) => ${SOCKET_WORDS}.test(text ?? '') && found.add(text)
    const lookInto = (node) => {
      if (node.nodeType === Node.TEXT_NODE) return look(node.data)
      for (const name of ['title', 'aria-label']) look(node.getAttribute?.(name))
      node.childNodes.forEach(lookInto)
    }
    lookInto(document.body)
    new MutationObserver((changes) => {
      for (const { type, target, addedNodes, attributeName } of changes) {
        if (type === 'attributes') look(target.getAttribute(attributeName))
        else if (type === 'characterData') look(target.data)
        else addedNodes.forEach(lookInto)
      }
    }).observe(document.body, {
      subtree: true,
      childList: true,
      characterData: true,
      attributeFilter: ['title', 'aria-label'],
    })
  }`)
  return () => page.evaluate('[...window.__socketWords]')
}
