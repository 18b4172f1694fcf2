import { RE2JS, RE2JSException } from 're2js';

/** Instructions of a compiled pattern. `[a-z]{1,253}` has about 500. */
const regexSizeMax = 20_000;
/** Of all patterns that are kept; beyond it all are forgotten and made again when they are needed. */
const keptSizeMax = 500_000;

const compiled = new Map<string, RE2JS>();
let keptSize = 0;

/** A pattern in Go's syntax. Matching takes at most its `programSize()` steps for each character. Throws `RE2JSException`. */
export function boundedRegex(pattern: string): RE2JS {
  const known = compiled.get(pattern);
  if (known) return known;
  const size = regexSizeOf(pattern);
  if (size > regexSizeMax) {
    throw new RE2JSException(`expression too large: limit is ${regexSizeMax} characters with repetitions written out`);
  }
  const made = RE2JS.compile(pattern);
  if (keptSize + size > keptSizeMax) {
    compiled.clear();
    keptSize = 0;
  }
  keptSize += size + entrySize;
  compiled.set(pattern, made);
  return made;
}

/** What the smallest pattern weighs in the cache. */
const entrySize = 100;
const token = /\\[pPx]\{\w*\}|\\.|\[\^?\]?(?:\[:\w+:\]|\\.|[^\]\\])*\]?|\{(\d+)(?:,(\d*))?\}|./gs;

/** About the instructions that a pattern compiles to, known before that work is done: its length with counted repetitions written out. */
export function regexSizeOf(pattern: string): number {
  if (pattern.length > regexSizeMax) return pattern.length;
  const openGroups: number[] = [];
  let [size, last] = [0, 0];
  for (const [text, least, most] of pattern.matchAll(token)) {
    if (text === '(') openGroups.push(size);
    if (least !== undefined) {
      // The compiler refuses larger counts in its own words.
      const added = last * Math.max(0, Math.min(Number(most || least), 1_000) - 1);
      size += added;
      last += added;
    } else {
      size += 1;
      last = text === ')' ? size - (openGroups.pop() ?? size) : 1;
    }
  }
  return size;
}
