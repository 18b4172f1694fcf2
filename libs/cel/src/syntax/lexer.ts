import type { CelIssue } from './cel-issue.ts';
import { keywords } from './reserved-words.ts';

export interface Token {
  /** The text of a symbol or a keyword; otherwise the name in cel-go's grammar, such as `IDENTIFIER` or `<EOF>`. */
  readonly kind: string;
  readonly text: string;
  /** In code points. */
  readonly offset: number;
  /** The blanks and comments before it. */
  readonly spacing: string;
}

const escaped = /\\(?:[abfnrtv"'\\?`]|[0-3][0-7]{2}|[xX]\p{AHex}{2}|u\p{AHex}{4}|U\p{AHex}{8})/u.source;
const unfinishedEscape = /\\(?:[0-3][0-7]?|[xX]\p{AHex}?|u\p{AHex}{0,3}|U\p{AHex}{0,7})?/u.source;
const opened = (quote: string) => String.raw`${quote}(?:[^${quote}\\\r\n]|${escaped})*`;
const quoted = String.raw`("""|''')(?:[^\\]|${escaped})*?\1|${opened('"')}"|${opened("'")}'`;
const raw = /(?:""".*?"""|'''.*?'''|"[^"\r\n]*"|'[^'\r\n]*')/.source;

/** The first that matches decides. `''`: the text is the kind. */
const patterns: readonly (readonly [string, RegExp])[] = [
  ['blank', /[ \t\r\n\f]+|\/\/[^\n]*/uy],
  ['STRING', new RegExp(`[rR]${raw}|${quoted}`, 'suy')],
  ['BYTES', new RegExp(`(?:[bB][rR]|[rR][bB])${raw}|[bB](?:${quoted})`, 'suy')],
  ['IDENTIFIER', /[_a-zA-Z]\w*/uy],
  ['NUM_FLOAT', /\d*\.\d+(?:[eE][+-]?\d+)?|\d+[eE][+-]?\d+/uy],
  ['NUM_UINT', /(?:0x\p{AHex}+|\d+)[uU]/uy],
  ['NUM_INT', /0x\p{AHex}+|\d+/uy],
  ['ESC_IDENTIFIER', /`[\w.\-/ ]+`/uy],
  ['', /[=!<>]=|&&|\|\||[-+*/%<>!?:.,()[\]{}]/uy],
];
/** The beginning of a token, with the character at which it fails. */
const unrecognized = new RegExp(
  `(?:(?:${opened('"')}|${opened("'")})(?:${unfinishedEscape})?|\`[\\w.\\-/ ]*|[=&|])?.?`,
  'suy',
);

/** Splits an expression into tokens, and reports the text that is none. */
export function tokenize(expression: string, report: (issue: CelIssue) => void): Token[] {
  const tokens: Token[] = [];
  let [position, offset, spacing] = [0, 0, ''];
  while (position < expression.length) {
    const { kind, text } = tokenAt(expression, position);
    if (kind === undefined) report({ offset, message: `Syntax error: token recognition error at: '${text}'` });
    else if (kind === 'blank') spacing += text;
    else {
      tokens.push({ kind, text, offset, spacing });
      spacing = '';
    }
    position += text.length;
    offset += [...text].length;
  }
  tokens.push({ kind: '<EOF>', text: '', offset, spacing });
  return tokens;
}

function tokenAt(expression: string, position: number): { kind?: string; text: string } {
  for (const [kind, pattern] of patterns) {
    const text = matchAt(pattern, expression, position);
    if (text !== '') return { kind: kind === '' || keywords.has(text) ? text : kind, text };
  }
  return { text: matchAt(unrecognized, expression, position) };
}

function matchAt(pattern: RegExp, expression: string, position: number): string {
  pattern.lastIndex = position;
  return pattern.exec(expression)?.[0] ?? '';
}
