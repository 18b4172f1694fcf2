const named = '\x07\b\f\n\r\t\v"\\';

/** Go's `%q`. Unlike JSON it shows every invisible character, such as a no-break space that was pasted into a manifest. */
export function goQuote(text: string): string {
  return `"${text.replace(/["\\\p{C}]|(?! )\p{Z}/gu, escaped)}"`;
}

function escaped(character: string): string {
  if (named.includes(character)) return `\\${'abfnrtv"\\'[named.indexOf(character)]}`;
  const code = character.codePointAt(0) ?? 0;
  const [letter, digits] =
    code < 0x80 ? (['x', 2] as const) : code <= 0xffff ? (['u', 4] as const) : (['U', 8] as const);
  return `\\${letter}${code.toString(16).padStart(digits, '0')}`;
}
