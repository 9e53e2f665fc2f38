// `--import` loads this into a node. At SIGUSR2 it collects the garbage, and prints what is left.

process.on('SIGUSR2', () => {
  globalThis.gc?.()
  // Buffers are freed a moment after their objects.
  setTimeout(() => {
    globalThis.gc?.()
    const { heapUsed, external, rss } = process.memoryUsage()
    console.log(`memory ${JSON.stringify({ live: heapUsed + external, resident: rss })}`)
  }, 200)
})
