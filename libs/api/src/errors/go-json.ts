const escapedByGo: Readonly<Record<string, string>> = {
  '<': '\\u003c',
  '>': '\\u003e',
  '&': '\\u0026',
  '\u2028': '\\u2028',
  '\u2029': '\\u2029',
};

/** JSON with the escapes that Go's encoder adds, for texts that must be those that upstream writes. */
export function goJson(value: unknown, indent?: number): string {
  const text = JSON.stringify(value, null, indent);
  return /[<>&\u2028\u2029]/.test(text)
    ? text.replace(/[<>&\u2028\u2029]/g, (character) => escapedByGo[character] ?? character)
    : text;
}
