import { isUtf8 } from 'node:buffer';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/**
 * The text of a file as editors and shells save it: UTF-8, or UTF-16 with a byte-order mark, which Windows PowerShell's `>` writes. The mark is dropped.
 * Invalid bytes become U+FFFD; with `fatal` they throw a `TypeError`, as does that character itself outside of UTF-8. YAML goes to `readYaml` as bytes instead.
 */
export function decodeText(bytes: Uint8Array, { fatal = false } = {}): string {
  const text = legacyHookDecode(bytes);
  if (fatal && text.includes('\uFFFD') && !isUtf8(bytes))
    throw new TypeError('The encoded data was not valid for encoding utf-8 or utf-16');
  return text;
}
