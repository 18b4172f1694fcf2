import { closingQuote } from '../limits/too-many-values.ts';
import { isBlank, type YamlCursor } from './yaml-cursor.ts';

/* The texts of YAML's scalars. Each `read…` begins at the cursor, leaves it behind the scalar, and throws `UncommonYaml`. */

const flowIndicators = ',[]{}';

export function beginsPlain({ text, at, character }: YamlCursor, inFlow: boolean): boolean {
  if ('-?:'.includes(character)) return character !== '' && !endsWord(text.charAt(at + 1), inFlow);
  return !',[]{}#&*!|>\'"%@`'.includes(character);
}

/** Where the part of a plain scalar ends that stands in the line of `start`, without the white space behind it. */
export function plainEnd(text: string, start: number, inFlow: boolean): number {
  let end = start;
  for (let at = start; at < text.length; at += 1) {
    const character = text.charAt(at);
    if (character === ' ' || character === '\t') continue;
    if (character === '\n' || (character === '#' && (at > end || at === start))) break;
    if (character === ':' ? endsWord(text.charAt(at + 1), inFlow) : inFlow && flowIndicators.includes(character)) break;
    end = at + 1;
  }
  return end;
}

function endsWord(character: string, inFlow: boolean): boolean {
  return isBlank(character) || (inFlow && flowIndicators.includes(character));
}

/** `parentIndent`: lines that are indented further continue the scalar; `undefined` inside of brackets, where all do. */
export function readPlain(cursor: YamlCursor, parentIndent: number | undefined): string {
  const { text } = cursor;
  const inFlow = parentIndent === undefined;
  let value = '';
  let fold = '';
  for (let start = cursor.at; ;) {
    const end = plainEnd(text, start, inFlow);
    if (end === start) return value;
    value += fold + text.slice(start, end);
    cursor.at = end;
    const { breaks, next, indent } = gapAt(cursor, end);
    if (breaks === 0 || indent <= (parentIndent ?? -1) || cursor.endsDocument(next)) return value;
    fold = folded(breaks);
    start = next;
  }
}

/** The white space from `start` on: its line breaks, where it ends, and the spaces that its last line begins with. */
function gapAt(cursor: YamlCursor, start: number): { breaks: number; next: number; indent: number } {
  let [breaks, lineStart, next] = [0, start, cursor.behindSpaces(start)];
  while (cursor.text[next] === '\n') {
    breaks += 1;
    lineStart = next + 1;
    next = cursor.behindSpaces(lineStart);
  }
  return { breaks, next, indent: spacesAt(cursor.text, lineStart) };
}

function spacesAt(text: string, start: number): number {
  let end = start;
  while (text[end] === ' ') end += 1;
  return end - start;
}

function folded(breaks: number): string {
  return breaks === 1 ? ' ' : '\n'.repeat(breaks - 1);
}

/** The closing quote of the scalar that opens at `start`; the length of the text where there is none. */
export function quotedEnd(text: string, start: number): number {
  if (text[start] === '"') return closingQuote(text, start);
  let end = text.indexOf("'", start + 1);
  while (end >= 0 && text[end + 1] === "'") end = text.indexOf("'", end + 2);
  return end < 0 ? text.length : end;
}

export function readQuoted(cursor: YamlCursor): string {
  const { text, character: quote } = cursor;
  const end = quotedEnd(text, cursor.at);
  if (end === text.length) throw cursor.uncommon();
  const pieces: string[] = [];
  let taken = cursor.at + 1;
  for (cursor.at = taken; cursor.at < end;) {
    const start = cursor.at;
    const replacement = readSpecial(cursor, quote);
    if (replacement === undefined) continue;
    if (start > taken) pieces.push(text.slice(taken, start));
    pieces.push(replacement);
    taken = cursor.at;
  }
  cursor.at = end + 1;
  return pieces.join('') + text.slice(taken, end);
}

/** Moves on inside of quotes; gives what an escape or a line break there stands for. */
function readSpecial(cursor: YamlCursor, quote: string): string | undefined {
  const { character } = cursor;
  if (character === '\\' && quote === '"') return readEscape(cursor);
  if (!isBlank(character)) {
    cursor.at += character === quote ? 2 : 1;
    return character === quote ? quote : undefined;
  }
  cursor.at = cursor.behindSpaces(cursor.at);
  if (cursor.character !== '\n') return undefined;
  const { breaks, next } = gapAt(cursor, cursor.at);
  if (cursor.endsDocument(next)) throw cursor.uncommon();
  cursor.at = next;
  return folded(breaks);
}

const escapes = new Map(
  [...'0abt\tnvfre "/\\N_LP'].map((name, i) => [name, '\0\x07\b\t\t\n\v\f\r\x1b "/\\\x85\xa0\u2028\u2029'[i]]),
);
const hexDigits = new Map([
  ['x', 2],
  ['u', 4],
  ['U', 8],
]);

function readEscape(cursor: YamlCursor): string {
  const name = cursor.text.charAt(cursor.at + 1);
  cursor.at += 2;
  const simple = escapes.get(name);
  if (simple !== undefined) return simple;
  if (name === '\n') {
    cursor.at = cursor.behindSpaces(cursor.at);
    if (cursor.character === '\n' || cursor.endsDocument()) throw cursor.uncommon();
    return '';
  }
  const digits = cursor.text.slice(cursor.at, cursor.at + (hexDigits.get(name) ?? 0));
  const code = Number.parseInt(digits, 16);
  if (!/^[\da-f]+$/i.test(digits) || code > 0x10ffff) throw cursor.uncommon();
  cursor.at += digits.length;
  return String.fromCodePoint(code);
}

const blockHeader = /([|>])(?:([-+])([1-9])?|([1-9])([-+])?)?(?:[ \t]+#[^\n]*|[ \t]*)(?:\n|$)/y;

/** A literal (`|`) or folded (`>`) scalar below a key or dash in the column `parentIndent`. */
export function readBlockScalar(cursor: YamlCursor, parentIndent: number): string {
  blockHeader.lastIndex = cursor.at;
  const header = blockHeader.exec(cursor.text);
  if (header === null || parentIndent < 0) throw cursor.uncommon();
  cursor.at = blockHeader.lastIndex;
  const [chomping, stated] = [header[2] ?? header[5], header[3] ?? header[4]];
  const indent = stated === undefined ? detectedIndent(cursor, parentIndent) : parentIndent + Number(stated);
  const { content, breaks } = readBlockLines(cursor, indent, header[1] === '>');
  if (chomping === '+') return content + '\n'.repeat(content === '' ? breaks : Math.max(1, breaks));
  return chomping === '-' || content === '' ? content : `${content}\n`;
}

/** That of the first line with content; no empty line before it may be longer. */
function detectedIndent(cursor: YamlCursor, parentIndent: number): number {
  let longest = 0;
  for (let at = cursor.at; ;) {
    const spaces = spacesAt(cursor.text, at);
    const character = cursor.text.charAt(at + spaces);
    if (character === '' || (character !== '\n' && spaces <= parentIndent)) return Infinity;
    if (character !== '\n' && spaces < longest) throw cursor.uncommon();
    if (character !== '\n') return spaces;
    longest = Math.max(longest, spaces);
    at += spaces + 1;
  }
}

/** `breaks`: the line breaks behind the content. */
function readBlockLines(cursor: YamlCursor, indent: number, folds: boolean): { content: string; breaks: number } {
  const { text } = cursor;
  const pieces: string[] = [];
  let [breaks, mayFold] = [0, false];
  while (cursor.at < text.length) {
    const start = cursor.at + Math.min(indent, spacesAt(text, cursor.at));
    const end = cursor.lineEnd(start);
    if (start < end && start < cursor.at + indent) {
      if (text[start] === '\t') throw cursor.uncommon();
      break;
    }
    if (start < end) {
      const isFoldable = folds && !isBlank(text.charAt(start));
      pieces.push(mayFold && isFoldable ? folded(breaks) : '\n'.repeat(breaks), text.slice(start, end));
      breaks = 0;
      mayFold = isFoldable;
    }
    if (end < text.length) breaks += 1;
    cursor.at = Math.min(end + 1, text.length);
  }
  return { content: pieces.join(''), breaks };
}
