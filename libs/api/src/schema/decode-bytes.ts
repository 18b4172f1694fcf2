import type { Decoded } from './decode-time.ts';

/** Base64 with padding; line breaks are skipped. */
export function decodeBytes(text: string): Decoded<string> {
  const compact = text.replace(/[\r\n]/g, '');
  const at = illegalIndexOf(compact);
  if (at === undefined) return withoutSpareBits(compact);
  return { error: `illegal base64 data at input byte ${at < 0 ? text.length + at : indexWithBreaks(text, at)}` };
}

/** The character before the padding has bits that encode nothing. */
export function withoutSpareBits(base64: string): string {
  const last = base64.slice(-4);
  if (!/[^AQgw]==$|[^=AEIMQUYcgkosw048]=$/.test(last)) return base64;
  return base64.slice(0, -4) + Buffer.from(last, 'base64').toString('base64');
}

/** Where Go's decoder gives up; negative from the end. */
function illegalIndexOf(text: string): number | undefined {
  const end = text.search(/[^A-Za-z0-9+/]/);
  if (end < 0) return -(text.length % 4) || undefined;
  if (text[end] !== '=' || end % 4 < 2) return end;
  const paddedEnd = end + 4 - (end % 4);
  if (paddedEnd > text.length) return text.length;
  if (text[paddedEnd - 1] !== '=') return end;
  return paddedEnd < text.length ? paddedEnd : undefined;
}

function indexWithBreaks(text: string, compactIndex: number): number {
  let index = compactIndex;
  for (let i = 0; i <= index; i += 1) if (text[i] === '\n' || text[i] === '\r') index += 1;
  return index;
}
