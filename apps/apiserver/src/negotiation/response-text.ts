import { isRecord, sizeExcess } from '@orrery/api';
import { stringify } from 'yaml';

/** Deeper levels are not indented: each would add to every line below it. The CRDs of large operators have about 30. */
const indentedDepthMax = 64;
/** What the YAML library writes in about 50 ms. */
const librarySizeMax = { values: 5_000, bytes: 128 * 1024, depth: indentedDepthMax };

export function prettyJson(value: unknown): string {
  return JSON.stringify(value, undefined, sizeExcess(value, { depth: indentedDepthMax }) === undefined ? 2 : 0);
}

/** In a large response, strings that are no simple words are quoted and never folded. */
export function yamlResponse(value: unknown): string {
  if (sizeExcess(value, librarySizeMax) === undefined) return stringify(value);
  const lines: string[] = [];
  writeBlock(value, '', '', lines);
  return `${lines.join('\n')}\n`;
}

/** `head` begins the first line, `indent` the others. */
function writeBlock(value: unknown, head: string, indent: string, lines: string[]): void {
  const inner = `${indent}  `;
  const before = lines.length;
  const start = () => (lines.length === before ? head : indent);
  if (isInline(value, indent)) lines.push(head + inline(value));
  else if (Array.isArray(value)) for (const item of value) writeBlock(item, `${start()}- `, inner, lines);
  else {
    for (const [name, field] of Object.entries(value as object)) {
      if (field === undefined) continue;
      const key = inline(name);
      // A key without `?` may have 1,024 characters.
      if (key.length > 1_000) lines.push(`${start()}? ${key}`);
      const label = key.length > 1_000 ? `${indent}:` : `${start()}${key}:`;
      if (isInline(field, inner)) lines.push(`${label} ${inline(field)}`);
      else {
        lines.push(label);
        writeBlock(field, inner, inner, lines);
      }
    }
  }
}

function isInline(value: unknown, indent: string): boolean {
  if (indent.length > 2 * indentedDepthMax) return true;
  if (Array.isArray(value)) return value.length === 0;
  return !isRecord(value) || Object.values(value).every((field) => field === undefined);
}

const word = /^(?!(?:y|n|yes|no|on|off|true|false|null)$)[a-z][\w./-]*$/i;
const unprintable = /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g;

/** JSON is YAML, but for some characters that YAML wants escaped. */
function inline(value: unknown): string {
  if (typeof value === 'string' && word.test(value)) return value;
  const text = JSON.stringify(value) ?? 'null';
  return text.replace(unprintable, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
