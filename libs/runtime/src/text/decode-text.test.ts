import { expect, it } from '@jest/globals';
import { decodeText } from './decode-text.ts';

const text = 'José,😀\r\n';

it.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${text}`)],
  ['UTF-16LE', Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
])('decodes %s', (_encoding, bytes) => {
  expect(decodeText(bytes, { fatal: true })).toBe(text);
});

it('replaces invalid bytes, or rejects them on request', () => {
  const latin1 = Buffer.from('José', 'latin1');
  expect(decodeText(latin1)).toBe('Jos\uFFFD');
  expect(() => decodeText(latin1, { fatal: true })).toThrow('not valid');
});

it('accepts a replacement character that a UTF-8 file really contains', () => {
  expect(decodeText(Buffer.from('Jos\uFFFD'), { fatal: true })).toBe('Jos\uFFFD');
});

it('rejects truncated UTF-16 on request', () => {
  const truncated = Buffer.from('\uFEFFJosé', 'utf16le').subarray(0, -1);
  expect(() => decodeText(truncated, { fatal: true })).toThrow('not valid');
});
