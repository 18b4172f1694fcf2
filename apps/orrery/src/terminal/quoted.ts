/** One word to a POSIX shell, whatever is in it. */
export function quoted(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** The same for PowerShell, which also takes typographic single quotes for quotes. */
export function quotedForPowerShell(word: string, when: 'needed' | 'always' = 'needed'): string {
  return when === 'needed' && /^[\w:./\\-]+$/.test(word) ? word : `'${word.replace(/['\u2018-\u201b]/g, '$&$&')}'`;
}
