import { CST, Lexer } from 'yaml';

const noBreakSpace = /[\u00A0\u2007\u202F]/;
const fence = /^ *(?:```|~~~)/;
const foreignComment = /^\/[/*](?:\s|$)/;
/** Matches a no-break space in the indentation, or in place of the space after a line's first dash or key. */
const misplacedSpace = new RegExp(`^ *(?:-|[\\w./-]+:)?${noBreakSpace.source}`);

/**
 * Names the first Markdown fence, `//` comment or no-break space that is part of the structure of `text`. Quoted strings, block scalars and comments
 * may contain them. If the text `isInvalid` as YAML, so that there is no doubt of a mistake, list items and the continuation lines of values count too.
 */
export function pasteProblem(text: string, { isInvalid = false } = {}): string | undefined {
  if (!noBreakSpace.test(text) && !(isInvalid && /```|~~~|\/[/*]/.test(text))) return undefined;
  for (const { scalar, line, before } of plainScalars(text)) {
    if (isInvalid && foreignComment.test(scalar))
      return `line ${line} has a comment as in JavaScript; remove it, or begin it with #`;
    if (!(isInvalid ? /^[ -]*$/ : /^ *$/).test(before)) continue;
    for (const [index, part] of scalar.split('\n', isInvalid ? undefined : 1).entries()) {
      if (isInvalid && fence.test(part))
        return `line ${line + index} is a Markdown code fence; keep only the YAML between the fences`;
      const space = misplacedSpace.exec(part)?.[0].at(-1);
      if (space)
        return `line ${line + index} has a no-break space (${codePointOf(space)}); replace each with an ordinary space`;
    }
  }
  return undefined;
}

/** `before` is the text between the start of the line and the scalar. */
function* plainScalars(text: string): Generator<{ scalar: string; line: number; before: string }> {
  let [line, before, previous, isBlock] = [1, '', '', false];
  for (const lexeme of new Lexer().lex(text)) {
    if (previous === CST.SCALAR) {
      if (!isBlock) yield { scalar: lexeme, line, before };
      isBlock = false;
    } else if (CST.tokenType(lexeme) === 'block-scalar-header') isBlock = true;
    previous = lexeme;
    if (lexeme === CST.SCALAR || lexeme === CST.DOCUMENT || lexeme === CST.FLOW_END) continue;
    const lines = lexeme.split('\n');
    line += lines.length - 1;
    before = (lines.length > 1 ? '' : before) + lines.at(-1);
  }
}

function codePointOf(character: string): string {
  return `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
}
