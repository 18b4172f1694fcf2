import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { decodeText } from '@orrery/runtime';

/** A file or body holds no text that YAML allows; the message is that of upstream's reader. */
export class YamlTextError extends SyntaxError {
  override readonly name = 'YamlTextError';
}

const byteOrderMark = /^\uFEFF/;
const forbiddenCharacter = /[^\t\n\r\x20-\x7E\x85\xA0-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/u;

/** The text of a YAML file: UTF-8, or UTF-16 where it begins with a byte-order mark. Throws `YamlTextError`. */
export function yamlText(source: Uint8Array | string): string {
  const text = typeof source === 'string' ? source.replace(byteOrderMark, '') : decoded(source);
  if (forbiddenCharacter.test(text)) throw new YamlTextError('yaml: control characters are not allowed');
  // A carriage return alone is a line break in YAML, which the parser does not know.
  return text.replaceAll(/\r(?!\n)/g, '\n');
}

function decoded(bytes: Uint8Array): string {
  try {
    return decodeText(bytes, { fatal: true });
  } catch (cause) {
    const fault = getBOMEncoding(bytes)?.startsWith('utf-16') ? utf16Fault(bytes) : utf8Fault(bytes);
    throw new YamlTextError(`yaml: ${fault}`, { cause });
  }
}

/** What is wrong with the first character that is not UTF-8. */
function utf8Fault(bytes: Uint8Array): string {
  for (let at = 0; at < bytes.length;) {
    const width = widthOf(bytes[at] ?? 0);
    if (width === 0) return 'invalid leading UTF-8 octet';
    if (at + width > bytes.length) return 'incomplete UTF-8 octet sequence';
    const trailing = bytes.subarray(at + 1, at + width);
    if (!trailing.every((octet) => (octet & 0xc0) === 0x80)) return 'invalid trailing UTF-8 octet';
    const value = trailing.reduce((sum, octet) => (sum << 6) | (octet & 0x3f), (bytes[at] ?? 0) & (0xff >> width));
    if (width > 1 && value < (smallestOf[width] ?? 0)) return 'invalid length of a UTF-8 sequence';
    if ((value >= 0xd800 && value <= 0xdfff) || value > 0x10ffff) return 'invalid Unicode character';
    at += width;
  }
  return 'invalid UTF-8';
}

/** Smallest character that needs so many bytes. */
const smallestOf: Readonly<Record<number, number>> = { 2: 0x80, 3: 0x800, 4: 0x10000 };

/** Bytes of the character that begins with `octet`; 0 where none does. */
function widthOf(octet: number): number {
  if (octet < 0x80) return 1;
  if ((octet & 0xe0) === 0xc0) return 2;
  if ((octet & 0xf0) === 0xe0) return 3;
  return (octet & 0xf8) === 0xf0 ? 4 : 0;
}

function utf16Fault({ length }: Uint8Array): string {
  return length % 2 === 1 ? 'incomplete UTF-16 character' : 'expected low surrogate area';
}
