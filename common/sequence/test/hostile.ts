import type { Sequence } from '../sequence.ts'

/** Names that mean something to a terminal, to XML or to Mermaid. */
export const HOSTILE_NAMES = [
  '</text><script>alert(1)</script><img src=x onerror=alert(1)>',
  'a; n1->>n2: forged\nNote over n1: forged',
  '%%{init: {"theme": "dark"}}%% #35; &amp; end',
  '$$x^2$$ <br/> `code` **bold** ``` "quoted" \\',
  'wrap: style:#f00; classDef a:#b; http://example.org',
  '\u001b[2J\u0007\u202eright to left\u0000\ud800\uffff',
  'ﬂ°°60¶ß 歌 🎵 שיר',
]

/** A diagram with this name in its title, a note, an arrow and a remark. */
export function sequenceWith(name: string): Sequence {
  const step = { time: 0, count: 1, tone: 'plain' } as const
  const arrow = { ...step, kind: 'arrow', name: 'Add', fields: name, isReply: false } as const
  return {
    title: `Title ${name}`,
    lanes: [
      { id: 'a', name: 'Node 1', role: 'leader' },
      { id: 'b', name: 'Node 2', isUnknown: true },
    ],
    rows: [
      { ...step, kind: 'note', lane: 'a', text: name },
      { ...arrow, from: 'a', to: 'b', known: 'both' },
      { ...arrow, from: 'b', to: 'a', known: 'received', isReply: true, count: 3 },
      { ...arrow, from: 'a', to: 'b', known: 'sent' },
      { ...arrow, from: 'a', to: 'b', known: 'lost' },
    ],
    remarks: [name],
    clock: 'utc',
  }
}
