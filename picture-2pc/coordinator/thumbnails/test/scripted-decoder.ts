// A decoder for tests. The text after a picture's GIF signature says what it does. Its thumbnail is its process id.
import type { DecoderReply, DecoderRequest } from '../messages.ts'

const reply = (message: DecoderReply) => process.send?.(message)

process.on('message', (request: DecoderRequest) => {
  if (request.kind === 'begin') return
  const text = Buffer.from(request.data).toString()
  if (text.includes('small')) reply({ kind: 'measured', pixels: 1 })
  if (text.includes('fallback')) reply({ kind: 'fallback', webp: Buffer.from(`-${process.pid}`) })
  if (text.includes('crash')) process.kill(process.pid, 'SIGKILL')
  if (text.includes('hang')) return
  if (text.includes('greedy')) return void reply({ kind: 'failed', reason: 'too much memory' })
  const residentBytes = text.includes('grow') ? 2 ** 40 : 0
  if (text.includes('odd')) reply({ kind: 'declined', reason: 'odd', residentBytes })
  else reply({ kind: 'made', webp: Buffer.from(String(process.pid)), residentBytes })
})
reply({ kind: 'ready' })
