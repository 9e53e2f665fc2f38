// Runs in the pages of `npm run dev`, and reloads one when a newer build of it is served. Each build gives this file
// another name.
const own = document.currentScript.getAttribute('src')

async function reloadIfOutdated() {
  const response = await fetch('.', { signal: AbortSignal.timeout(2000) })
  if (response.ok && !(await response.text()).includes(own)) location.reload()
}

setInterval(() => {
  if (!document.hidden) reloadIfOutdated().catch(() => undefined) // its node may be restarting
}, 1000)
