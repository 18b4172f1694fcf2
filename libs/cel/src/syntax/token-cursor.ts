import type { CelIssue } from './cel-issue.ts';
import type { Token } from './lexer.ts';

/** Kinds of tokens. */
export type Kinds = readonly string[];

/** Among the kinds that may follow a rule: also those that may follow the rule around it. */
export const orOuter = '';

/** As messages list them. */
const listedKinds =
  '<EOF> [ ] { } ( ) . , - ! ? : true false null NUM_FLOAT NUM_INT NUM_UINT STRING BYTES IDENTIFIER ESC_IDENTIFIER'.split(
    ' ',
  );

/** Ends the innermost `rule`. */
class RuleFailure extends Error {
  override readonly name = 'RuleFailure';
}

/**
 * Reads tokens and recovers from syntax errors as ANTLR, cel-go's parser generator, does: users get the same list of errors. It drops one token too
 * many, or assumes a missing one, or else leaves the rule and skips to a token that an enclosing rule can use.
 */
export class TokenCursor {
  private position = 0;
  /** What may follow each of the rules that are being read, from the outermost. */
  private readonly followers: Kinds[] = [];
  /** From an error to the next token that fits, nothing is reported. */
  private isRecovering = false;
  private lastFailure = '';

  constructor(
    private readonly tokens: readonly Token[],
    private readonly onIssue: (issue: CelIssue) => void,
  ) {}

  /** Past the end it stays `<EOF>`. */
  peek(ahead = 0): Token {
    return this.tokens[Math.min(this.position + ahead, this.tokens.length - 1)] as Token;
  }

  isAt(kinds: Kinds, ahead = 0): boolean {
    return kinds.includes(this.peek(ahead).kind);
  }

  take(): Token {
    const token = this.peek();
    this.position += 1;
    this.isRecovering = false;
    return token;
  }

  accept(kind: string): boolean {
    if (this.peek().kind !== kind) return false;
    this.take();
    return true;
  }

  /** `next`: what may follow the token; by default, what may follow the rule. */
  expect(kind: string, next: Kinds = [orOuter]): void {
    if (this.isAt([kind]) || this.dropsOne([kind])) this.take();
    else if (this.mayFollow(next)) this.report(`missing ${listText([kind])} at ${this.shown}`);
    else throw this.mismatch([kind]);
  }

  /** Before a choice between `kinds`. */
  anticipate(kinds: Kinds): void {
    if (!this.isRecovering && !this.isAt(kinds) && !this.dropsOne(kinds)) throw this.mismatch(kinds);
  }

  /** The same after a repeated token, where any number of tokens is dropped. */
  anticipateAgain(kinds: Kinds): void {
    if (this.isAt(kinds)) return;
    this.reportExtraneous(kinds);
    this.skipTo(kinds);
  }

  /** To be thrown where this token is fine, but not with the next one. */
  deadEnd(): Error {
    const next = this.peek(1);
    const text = this.peek().text + next.spacing + next.text;
    const message = /^.(true|false|null)$/.test(text)
      ? `mismatched input '${next.text}' expecting IDENTIFIER`
      : `no viable alternative at input ${quoted(text)}`;
    this.report(message, next);
    return new RuleFailure(text);
  }

  mismatch(kinds: Kinds): Error {
    this.report(`mismatched input ${this.shown} expecting ${listText(kinds)}`);
    return new RuleFailure(listText(kinds));
  }

  /** Reads a rule that `followers` may follow; `undefined` after an error. */
  rule<T>(followers: Kinds, read: () => T): T | undefined {
    this.followers.push(followers);
    try {
      return read();
    } catch (error) {
      if (!(error instanceof RuleFailure)) throw error;
      const failure = `${this.position} ${error.message}`;
      if (failure === this.lastFailure) this.position += 1;
      this.lastFailure = failure;
      this.skipTo([]);
      return undefined;
    } finally {
      this.followers.pop();
    }
  }

  private mayFollow(next: Kinds): boolean {
    const nested = [...this.followers, next];
    return this.isAt(nested.slice(nested.findLastIndex((kinds) => !kinds.includes(orOuter))).flat());
  }

  private dropsOne(kinds: Kinds): boolean {
    if (!this.isAt(kinds, 1)) return false;
    this.reportExtraneous(kinds);
    this.take();
    return true;
  }

  private skipTo(kinds: Kinds): void {
    const usable = new Set([...kinds, ...this.followers.flat(), '<EOF>']);
    while (!usable.has(this.peek().kind)) this.position += 1;
  }

  private reportExtraneous(kinds: Kinds): void {
    this.report(`extraneous input ${this.shown} expecting ${listText(kinds)}`);
  }

  private report(message: string, { offset } = this.peek()): void {
    if (!this.isRecovering) this.onIssue({ offset, message: `Syntax error: ${message}` });
    this.isRecovering = true;
  }

  private get shown(): string {
    return quoted(this.peek().text || '<EOF>');
  }
}

function listText(kinds: Kinds): string {
  const names = listedKinds
    .filter((kind) => kinds.includes(kind))
    .map((kind) => (/[A-Z]/.test(kind) ? kind : `'${kind}'`));
  return names.length === 1 ? names.join() : `{${names.join(', ')}}`;
}

function quoted(text: string): string {
  return `'${text.replace(/[\t\n\r]/g, (blank) => JSON.stringify(blank).slice(1, -1))}'`;
}
