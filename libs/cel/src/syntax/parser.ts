import { CelCompileError, type CelIssue } from './cel-issue.ts';
import type {
  Expression,
  MapEntry,
  MapExpression,
  SelectExpression,
  StructExpression,
  StructField,
} from './expression.ts';
import { tokenize } from './lexer.ts';
import { literalOf } from './literals.ts';
import { expandMacro, MacroError, type OptionalMacros } from './macros.ts';
import { NodeBuilder, nestingMax, tooDeep } from './node-builder.ts';
import { reserved } from './reserved-words.ts';
import { type Kinds, orOuter, TokenCursor } from './token-cursor.ts';

/** Longest expression that is read, in code points: cel-go's limit. */
const lengthMax = 100_000;
/** Parsing stops at this many errors. */
const issueCountMax = 30;

/** Binary operators, from the loosest. */
const precedence: readonly Kinds[] = [
  ['||'],
  ['&&'],
  ['<', '<=', '>', '>=', '==', '!=', 'in'],
  ['+', '-'],
  ['*', '/', '%'],
];
const afterOperand = [...precedence.flat(), orOuter];
const afterPrimary = ['.', '[', orOuter];
const afterItem = [',', orOuter];
const signedNumbers = ['NUM_FLOAT', 'NUM_INT'];
const literals = ['true', 'false', 'null', ...signedNumbers, 'NUM_UINT', 'STRING', 'BYTES'];
const primaryStart = ['[', '{', '(', '.', '-', ...literals, 'IDENTIFIER'];
const expressionStart = [...primaryStart, '!'];
const fieldNames = ['IDENTIFIER', 'ESC_IDENTIFIER'];

/** Parses an expression, macros expanded. Throws `CelCompileError`. */
export function parse(source: string, dialect: OptionalMacros): Expression {
  const length = [...source].length;
  if (length > lengthMax) {
    const message = `expression code point size exceeds limit: size: ${length}, limit ${lengthMax}`;
    throw new CelCompileError(source, [{ offset: 0, message }]);
  }
  return new Parser(source, dialect).parse();
}

class Parser {
  private readonly issues: CelIssue[] = [];
  private readonly cursor: TokenCursor;
  private readonly build: NodeBuilder;
  private nesting = 0;

  constructor(
    private readonly source: string,
    private readonly dialect: OptionalMacros,
  ) {
    this.build = new NodeBuilder(source);
    const report = ({ offset, message }: CelIssue) => this.issue(offset, message);
    this.cursor = new TokenCursor(tokenize(source, report), report);
  }

  parse(): Expression {
    const expression = this.expression(['<EOF>']);
    this.cursor.rule([], () => this.cursor.expect('<EOF>'));
    if (this.issues.length > 0) throw new CelCompileError(this.source, this.issues);
    return expression;
  }

  private expression(followers: Kinds): Expression {
    const { cursor } = this;
    let offset = cursor.peek().offset;
    this.nesting += 1;
    if (this.nesting > nestingMax) throw tooDeep(this.source, offset);
    const expression = cursor.rule(followers, () => {
      const condition = cursor.rule(['?', orOuter], () => this.binary(0));
      offset = cursor.peek().offset;
      if (!cursor.accept('?')) return condition;
      const whenTrue = cursor.rule([':'], () => this.binary(0));
      cursor.expect(':', expressionStart);
      return condition && whenTrue && this.build.call(offset, '_?_:_', condition, whenTrue, this.expression([orOuter]));
    });
    this.nesting -= 1;
    return expression ?? this.placeholder(offset);
  }

  private binary(level: number): Expression {
    const { cursor, build } = this;
    const operators = precedence[level];
    const start = cursor.peek().offset;
    if (operators === undefined) return cursor.rule(afterOperand, () => this.unary()) ?? this.placeholder(start);
    let last = this.binary(level + 1);
    const terms: Expression[] = [];
    const offsets: number[] = [];
    while (cursor.isAt(operators)) {
      const { kind, offset } = cursor.take();
      const next = this.binary(level + 1);
      if (kind === '||' || kind === '&&') {
        terms.push(last);
        offsets.push(offset);
        last = next;
      } else last = build.call(offset, kind === 'in' ? '@in' : `_${kind}_`, last, next);
    }
    return this.balanced(`_${operators[0]}_`, [...terms, last], offsets, 0, terms.length);
  }

  /** Chains of `||` and `&&` become balanced trees, so that long ones stay flat. */
  private balanced(
    name: string,
    terms: readonly Expression[],
    offsets: readonly number[],
    from: number,
    to: number,
  ): Expression {
    if (from === to) return terms[from] as Expression;
    const middle = Math.floor((from + to) / 2);
    const left = this.balanced(name, terms, offsets, from, middle);
    const right = this.balanced(name, terms, offsets, middle + 1, to);
    return this.build.call(offsets[middle] ?? 0, name, left, right);
  }

  private unary(): Expression {
    const { cursor } = this;
    cursor.anticipate(expressionStart);
    if (!cursor.isAt(expressionStart)) throw cursor.mismatch(expressionStart);
    const { kind, offset } = cursor.peek();
    if (kind !== '!' && (kind !== '-' || cursor.isAt(signedNumbers, 1))) return this.member();
    if (kind === '-' && !cursor.isAt(primaryStart, 1)) throw cursor.deadEnd();
    let count = 0;
    for (; cursor.accept(kind); count += 1) cursor.anticipateAgain([...primaryStart, kind]);
    const operand = this.member();
    return count % 2 === 0 ? operand : this.build.call(offset, `${kind}_`, operand);
  }

  private member(): Expression {
    const { cursor } = this;
    const start = cursor.peek().offset;
    let operand = cursor.rule(afterPrimary, () => this.primary()) ?? this.placeholder(start);
    cursor.rule([orOuter], () => {
      while (cursor.isAt(afterPrimary)) {
        const isIndex = cursor.isAt(['[']);
        operand = isIndex ? this.index(operand) : this.selection(operand);
        // Last, so that `has` sees the index even without its bracket.
        if (isIndex) cursor.expect(']', afterPrimary);
      }
    });
    return operand;
  }

  private selection(operand: Expression): Expression {
    const { cursor, build } = this;
    if (!cursor.isAt(['?', ...fieldNames], 1)) throw cursor.deadEnd();
    const { offset } = cursor.take();
    if (cursor.isAt(['IDENTIFIER']) && cursor.isAt(['('], 1)) return this.call(cursor.take().text, operand);
    const isOptional = cursor.accept('?');
    const nameOffset = cursor.peek().offset;
    const field = this.fieldName(afterPrimary);
    if (isOptional)
      return build.call(offset, '_?._', operand, build.literal(nameOffset, { type: 'string', value: field }));
    return build.node<SelectExpression>({ kind: 'select', offset, operand, field, testOnly: false }, [operand]);
  }

  private index(operand: Expression): Expression {
    const { cursor } = this;
    const { offset } = cursor.take();
    cursor.anticipate([...expressionStart, '?']);
    const name = cursor.accept('?') ? '_[?_]' : '_[_]';
    const key = this.expression([']']);
    return this.build.call(offset, name, operand, key);
  }

  private primary(): Expression {
    const { cursor } = this;
    if (cursor.isAt(['IDENTIFIER', '.'])) return this.named();
    if (cursor.isAt(['['])) return this.listLiteral();
    if (cursor.isAt(['{'])) return this.mapLiteral();
    if (!cursor.accept('(')) return this.literal();
    const expression = this.expression([')']);
    cursor.expect(')');
    return expression;
  }

  private literal(): Expression {
    const { cursor } = this;
    const { kind, offset } = cursor.peek();
    if (kind === '-' && !cursor.isAt(signedNumbers, 1)) throw cursor.deadEnd();
    if (!cursor.accept('-') && !cursor.isAt(literals)) throw cursor.mismatch(primaryStart);
    const literal = literalOf(cursor.take(), kind === '-');
    return typeof literal === 'string' ? this.issue(offset, literal) : this.build.literal(offset, literal);
  }

  /** A variable, a call, or a struct: `Object.spec{…}`. */
  private named(): Expression {
    const { cursor } = this;
    const start = cursor.peek().offset;
    if (cursor.isAt(['.']) && !cursor.isAt(['IDENTIFIER'], 1)) throw cursor.deadEnd();
    const prefix = cursor.accept('.') ? '.' : '';
    let length = 1;
    while (cursor.isAt(['.'], length) && cursor.isAt(['IDENTIFIER'], length + 1)) length += 2;
    if (cursor.isAt(['{'], length))
      return this.structLiteral(prefix + Array.from({ length }, () => cursor.take().text).join(''));
    const { text: name, offset } = cursor.take();
    if (reserved.has(name)) this.issue(start, `reserved identifier: ${name}`);
    return cursor.isAt(['(']) ? this.call(name, undefined) : this.build.ident(offset, prefix + name);
  }

  private call(name: string, target: Expression | undefined): Expression {
    const { cursor, build } = this;
    const { offset } = cursor.take();
    const args: Expression[] = [];
    cursor.anticipate([...expressionStart, ')']);
    if (cursor.isAt(expressionStart)) {
      do args.push(this.expression([',', ')']));
      while (cursor.accept(','));
    }
    let expanded: Expression | undefined;
    try {
      expanded = expandMacro({ offset, name, target, args }, build, this.dialect);
    } catch (error) {
      if (!(error instanceof MacroError)) throw error;
      this.issue(error.offset, error.message);
    }
    cursor.expect(')', afterPrimary);
    return expanded ?? (target ? build.method(offset, target, name, ...args) : build.call(offset, name, ...args));
  }

  private listLiteral(): Expression {
    const { offset } = this.cursor.take();
    const items = this.items(expressionStart, ']', (optional) => ({ optional, value: this.expression(afterItem) }));
    const optionals = new Set(items.flatMap(({ optional }, index) => (optional ? [index] : [])));
    return this.build.list(
      offset,
      items.map(({ value }) => value),
      optionals,
    );
  }

  private mapLiteral(): Expression {
    const { offset } = this.cursor.take();
    const entries = this.items(expressionStart, '}', (optional): MapEntry => {
      const key = this.expression([':']);
      this.cursor.expect(':', expressionStart);
      return { key, value: this.expression(afterItem), optional };
    });
    const children = entries.flatMap(({ key, value }) => [key, value]);
    return this.build.node<MapExpression>({ kind: 'map', offset, entries }, children);
  }

  private structLiteral(typeName: string): Expression {
    const { offset } = this.cursor.take();
    const fields = this.items(fieldNames, '}', (optional): StructField => {
      const name = this.fieldName([':']);
      const colon = this.cursor.peek().offset;
      this.cursor.expect(':', expressionStart);
      return { name, offset: colon, value: this.expression(afterItem), optional };
    });
    return this.build.node<StructExpression>(
      { kind: 'struct', offset, typeName, fields },
      fields.map(({ value }) => value),
    );
  }

  /** Items up to `close`, each maybe with `?` before it, with commas between them and maybe one behind the last. */
  private items<T>(start: Kinds, close: string, item: (optional: boolean) => T): T[] {
    const { cursor } = this;
    const [itemStart, end] = [
      [...start, '?'],
      [',', close],
    ];
    const items: T[] = [];
    cursor.anticipate([...itemStart, ...end]);
    cursor.rule(end, () => {
      if (!cursor.isAt(itemStart)) return;
      do items.push(item(cursor.accept('?')));
      while (cursor.isAt(itemStart, 1) && cursor.accept(','));
    });
    cursor.anticipate(end);
    cursor.accept(',');
    cursor.expect(close);
    return items;
  }

  private fieldName(followers: Kinds): string {
    const { cursor } = this;
    const token = cursor.rule(followers, () => {
      cursor.anticipate(fieldNames);
      return cursor.take();
    });
    if (token?.kind !== 'ESC_IDENTIFIER') return token?.text ?? '';
    if (!this.dialect.isStored) this.issue(token.offset, "unsupported syntax: '`'");
    return token.text.slice(1, -1);
  }

  private issue(offset: number, message: string): Expression {
    if (this.issues.push({ offset, message }) >= issueCountMax) throw new CelCompileError(this.source, this.issues);
    return this.placeholder(offset);
  }

  /** In the place of what has an error. */
  private placeholder(offset: number): Expression {
    return this.build.literal(offset, { type: 'null', value: null });
  }
}
