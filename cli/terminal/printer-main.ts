// Copies its input to its output, and waits for the terminal in place of `start`: see printer.ts.

// The lines of the shutdown come after the signal.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined)

/** At an ordinary exit, Node.js would put the terminal back into the mode that it found, which is the raw one. */
function end(): void {
  process.kill(process.pid, 'SIGKILL')
}

process.stdout.on('error', end)
process.stdin.on('end', () => process.stdout.write('', end))
process.stdin.setEncoding('utf8').pipe(process.stdout)
