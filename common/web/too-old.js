// Runs before a page, and takes its place in a browser that is too old for it. It is not compiled, and uses only syntax
// that such a browser can read. The build fills in the names from oldest-browsers.json.

// Of what the pages need, Safari and Chrome got toSorted last, and Firefox got :has() last.
if (!([].toSorted && AbortSignal.timeout && CSS.supports('selector(:has(a))'))) {
  document.getElementById('app').outerHTML =
    '<p class="empty" role="alert">This browser is too old for this page. It needs at least OLDEST_BROWSERS.</p>'
}
