import { orElse } from '@orrery/runtime';

/** Node writes one byte for each character of a header, and throws beyond U+00FF. Go's headers are UTF-8. */
export function encodeHeader(text: string): string {
  return Buffer.from(text).toString('latin1');
}

/** The text of a header that Node has read. */
export function decodeHeader(value: string): string {
  return /[\x80-\xff]/.test(value) ? Buffer.from(value, 'latin1').toString() : value;
}

/** The name of a header cannot hold everything that a key can; what is no escape stays. */
export function decodedKey(text: string): string {
  return orElse(() => decodeURIComponent(text), text);
}
