// This file is also part of the pages, so it needs no Node.js.

/** Letters and signs that Unicode does not decompose, and what people type for them. */
const PLAIN: readonly (readonly [RegExp, string])[] = [
  [/æ/g, 'ae'],
  [/[đð]/g, 'd'],
  [/ə/g, 'e'],
  [/ħ/g, 'h'],
  [/ı/g, 'i'],
  [/ł/g, 'l'],
  [/ŋ/g, 'n'],
  [/ø/g, 'o'],
  [/œ/g, 'oe'],
  [/ß/g, 'ss'],
  [/ŧ/g, 't'],
  [/þ/g, 'th'],
  [/ς/g, 'σ'],
  [/[“”„‟«»]/g, '"'],
  [/[‐‑‒–—−]/g, '-'],
]
const APOSTROPHES = /['‘’‚‛ʻʼ`´′]/g
/** Accents, and invisible characters such as the soft hyphen. */
const MARKS = /[\p{M}\p{Cf}]/gu

/** A text as every search compares it: in plain small letters, without accents and apostrophes. No id is made of it. */
export function searchText(text: string): string {
  const bare = text.replace(APOSTROPHES, '').normalize('NFKD').replace(MARKS, '').toLowerCase()
  return PLAIN.reduce((folded, [sign, plain]) => folded.replace(sign, plain), bare)
}
