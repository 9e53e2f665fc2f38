import '../../common/web/style/index.css'
import './style/index.css'
import { initTheme } from '../../common/web/theme.ts'
import { showPage } from '../../common/web/view/show-page.ts'
import { startClock } from '../../common/web/view/use-now.ts'
import { fetchAbout } from './about.ts'
import { initPage, Page } from './view/Page.tsx'

initTheme()
startClock()
// What the page offers depends on who serves it.
void fetchAbout().then(() => {
  const app = document.getElementById('app')
  if (app === null) return // too-old.js has taken its place
  initPage()
  showPage(Page, app)
})
