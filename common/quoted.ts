/** The text as one word of a shell. */
export function quoted(text: string): string {
  if (/^[\w@+:./-]+$/.test(text)) return text
  return process.platform === 'win32' ? `"${text}"` : `'${text.replaceAll("'", "'\\''")}'`
}
