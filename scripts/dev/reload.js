// Runs in the pages of `npm run dev` and `dev:web`, and brings one up to date when a newer build of it is served. A build
// gives this file another name, unless only styles have changed. Those are replaced without a reload.
const own = document.currentScript.getAttribute('src')
const styles = document.querySelector('link[rel=stylesheet]')

async function update() {
  const response = await fetch('.', { signal: AbortSignal.timeout(2000) })
  if (!response.ok) return
  const html = await response.text()
  if (!html.includes(own)) location.reload()
  else if (!html.includes(styles.getAttribute('href'))) styles.href = /[^"]+\.css/.exec(html)[0]
}

setInterval(() => {
  if (!document.hidden) update().catch(() => undefined) // its node may be restarting
}, 1000)
