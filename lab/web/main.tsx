import '../../common/web/style/index.css'
import './style/index.css'
import { initTheme } from '../../common/web/theme.ts'
import { showPage } from '../../common/web/view/show-page.ts'
import { beginDrops, beginKeys, beginTime, openAddress, Page } from './view/Page.tsx'

initTheme()
openAddress()
addEventListener('hashchange', openAddress)
beginTime()
beginKeys()
beginDrops()
const app = document.getElementById('app')
if (app !== null) showPage(Page, app)
