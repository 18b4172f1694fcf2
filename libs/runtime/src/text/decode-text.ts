/**
 * The text of a file as editors and shells save it: UTF-8, or UTF-16 with a byte-order mark, which Windows PowerShell's `>` writes. The mark is dropped.
 * Invalid bytes become U+FFFD; with `fatal` they throw a `TypeError`. YAML goes to `readYaml` as bytes instead.
 */
export function decodeText(bytes: Uint8Array, { fatal = false } = {}): string {
  const [first, second] = bytes;
  const encoding =
    first === 0xff && second === 0xfe ? 'utf-16le' : first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
  return new TextDecoder(encoding, { fatal }).decode(bytes);
}
