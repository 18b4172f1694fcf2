const table: Record<string, true> = Object.create(null);
/** V8 hashes much longer strings by their length alone. */
const lengthMax = 8_192;

/**
 * The same text, for keeping. V8 stores a concatenation as a tree of its parts, and equal strings separately; a string that was used as a property name
 * becomes one flat copy for all, which is freed with its last user.
 */
export function interned(text: string): string {
  if (text.length > lengthMax) return text;
  table[text] = true;
  delete table[text];
  return text;
}
