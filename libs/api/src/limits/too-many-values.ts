import type { ApiError } from '../errors/api-error.ts';
import { tooLarge } from '../errors/api-errors.ts';
import { requestSizeMax } from './json-size.ts';

/** The refusal of a body with more values than `requestSizeMax` allows, in any encoding. */
export function tooManyValues(): ApiError {
  return tooLarge(`limit is ${requestSizeMax.values} values (objects, lists and scalars)`);
}

/** Counts the values of a JSON text without making them. Throws `tooManyValues`; says nothing about the syntax. */
export function checkJsonValueCount(text: string): void {
  if (text.length <= 2 * requestSizeMax.values) return;
  let count = 1;
  let previous = '';
  for (let at = 0; at < text.length; at += 1) {
    const character = text.charAt(at);
    if (character <= ' ') continue;
    const isFirstPart = (previous === '[' && character !== ']') || (previous === '{' && character !== '}');
    if (isFirstPart || character === ',') count += 1;
    if (count > requestSizeMax.values) throw tooManyValues();
    if (character === '"') at = closingQuote(text, at);
    previous = character;
  }
}

/** Of the string that opens at `start`; the length of the text where there is none. */
export function closingQuote(text: string, start: number): number {
  for (let at = text.indexOf('"', start + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let first = at;
    while (text.charCodeAt(first - 1) === backslash) first -= 1;
    if ((at - first) % 2 === 0) return at;
  }
  return text.length;
}

const backslash = 0x5c;
