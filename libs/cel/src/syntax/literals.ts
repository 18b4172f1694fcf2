import type { Literal } from './expression.ts';
import type { Token } from './lexer.ts';

const intMin = -(2n ** 63n);
const uintMax = 2n ** 64n - 1n;
const simpleEscapes: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  "'": "'",
  '"': '"',
  '`': '`',
  '?': '?',
};
const escapeSequence =
  /\\(?:x([0-9a-fA-F]{2})|X([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|([0-3][0-7]{2})|([\s\S]))/gu;

/** The value of a token, or what is wrong with it. */
export function literalOf({ kind, text }: Token, isNegative: boolean): Literal | string {
  if (kind === 'null') return { type: 'null', value: null };
  if (kind === 'true' || kind === 'false') return { type: 'bool', value: kind === 'true' };
  if (kind.startsWith('NUM_')) return numberLiteral(kind, text, isNegative ? -1 : 1);
  return (kind === 'BYTES' ? bytesLiteral : stringLiteral)(text.replace(/^\w+/, ''), /^b?r/i.test(text));
}

function numberLiteral(kind: string, text: string, sign: number): Literal | string {
  if (kind === 'NUM_FLOAT')
    return Number.isFinite(Number(text)) ? { type: 'double', value: sign * Number(text) } : 'invalid double literal';
  const value = BigInt(sign) * BigInt(text.replace(/u$/i, ''));
  if (kind === 'NUM_UINT') return value > uintMax ? 'invalid uint literal' : { type: 'uint', value };
  return value < intMin || value >= -intMin ? 'invalid int literal' : { type: 'int', value };
}

/** The string between quotes, or what is wrong with it. */
function stringLiteral(quoted: string, raw: boolean): Literal | string {
  const body = unquote(quoted);
  if (raw) return { type: 'string', value: body };
  let problem: string | undefined;
  const value = body.replace(escapeSequence, (found, x, bigX, u, bigU, octal, simple) => {
    const digits = x ?? bigX ?? u ?? bigU;
    if (digits === undefined && octal === undefined) return simpleEscapes[simple] ?? found;
    const code = octal === undefined ? Number.parseInt(digits, 16) : Number.parseInt(octal, 8);
    if (code > 0x10ffff || (code >= 0xd800 && code < 0xe000)) problem = 'invalid unicode code point';
    return problem === undefined ? String.fromCodePoint(code) : found;
  });
  return problem === undefined ? { type: 'string', value } : `invalid string literal: ${problem}`;
}

/** The bytes between quotes: escapes with two or three digits are bytes, everything else is UTF-8. */
function bytesLiteral(quoted: string, raw: boolean): Literal | string {
  const body = unquote(quoted);
  const encoder = new TextEncoder();
  if (raw) return { type: 'bytes', value: encoder.encode(body) };
  const bytes: number[] = [];
  let last = 0;
  for (const match of body.matchAll(escapeSequence)) {
    bytes.push(...encoder.encode(body.slice(last, match.index)));
    const [found, x, bigX, u, bigU, octal, simple = ''] = match;
    if (u !== undefined || bigU !== undefined) return 'invalid bytes literal: unable to unescape string';
    const digits = x ?? bigX;
    if (digits !== undefined) bytes.push(Number.parseInt(digits, 16));
    else if (octal !== undefined) bytes.push(Number.parseInt(octal, 8));
    else bytes.push(...encoder.encode(simpleEscapes[simple]));
    last = match.index + found.length;
  }
  bytes.push(...encoder.encode(body.slice(last)));
  return { type: 'bytes', value: Uint8Array.from(bytes) };
}

function unquote(quoted: string): string {
  const width = quoted.startsWith('"""') || quoted.startsWith("'''") ? 3 : 1;
  return quoted.slice(width, -width).replaceAll('\r\n', '\n');
}
