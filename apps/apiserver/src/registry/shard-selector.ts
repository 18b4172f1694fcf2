import { type ApiObject, badRequest } from '@orrery/api';
import { CelCompileError, type Expression, parseExpression } from '@orrery/cel';
import { fnv64a } from '@orrery/runtime';

const fields = { 'object.metadata.uid': 'uid', 'object.metadata.namespace': 'namespace' } as const;
const hashEnd = '0x10000000000000000';

/** Bounds are in hexadecimal. The end is not part of it. */
interface ShardRange {
  readonly path: keyof typeof fields;
  readonly start: string;
  readonly end: string;
}

/** The parameter `shardSelector`: ranges of the hash of an object's UID or namespace. */
export class ShardSelector {
  private readonly bounds: readonly (readonly [bigint, bigint])[];

  private constructor(
    private readonly path: ShardRange['path'],
    private readonly ranges: readonly ShardRange[],
  ) {
    this.bounds = ranges.map(({ start, end }) => [BigInt(start), BigInt(end)]);
  }

  /** Throws `BadRequest`. */
  static parse(text: string): ShardSelector {
    const ranges = rangesOf(expressionOf(text.trim()));
    const [{ path }] = ranges;
    const other = ranges.find((range) => range.path !== path);
    if (other) reject(`all shard ranges must use the same field, got "${path}" and "${other.path}"`);
    return new ShardSelector(path, ranges);
  }

  matches({ metadata }: ApiObject): boolean {
    const hash = fnv64a(Buffer.from(metadata[fields[this.path]] ?? ''));
    return this.bounds.some(([start, end]) => start <= hash && hash < end);
  }

  /** As a list's `shardInfo` has it. */
  toString(): string {
    return this.ranges.map(({ path, start, end }) => `shardRange(${path}, '${start}', '${end}')`).join(' || ');
  }
}

function expressionOf(text: string): Expression {
  if (text === '') reject('empty shard selector is not allowed; omit the parameter for unfiltered lists');
  try {
    return parseExpression(text, { sortBy: false, bind: false, isStored: false });
  } catch (error) {
    if (!(error instanceof CelCompileError)) throw error;
    return reject(`CEL parse error: ${error.issues[0]?.message}`);
  }
}

function rangesOf(expression: Expression): [ShardRange, ...ShardRange[]] {
  if (expression.kind !== 'call') reject('expected shardRange() call or || operator');
  const { name, args } = expression;
  const [first, second, third] = args;
  if (name === '_||_' && first && second) return [...rangesOf(first), ...rangesOf(second)];
  if (name !== 'shardRange') reject(`unsupported function "${name}"; only shardRange() and || are allowed`);
  if (!first || !second || !third || args.length > 3)
    reject(`shardRange() requires exactly 3 arguments, got ${args.length}`);
  const path = pathOf(first);
  if (!isKnownPath(path)) reject(`unsupported field path "${path}"; supported: ${Object.keys(fields).join(', ')}`);
  const [start, end] = [boundOf(second, 'hexStart'), boundOf(third, 'hexEnd')];
  if (BigInt(start) >= BigInt(end)) reject(`shard range start ${start} must be less than end ${end}`);
  return [{ path, start, end }];
}

function pathOf(expression: Expression): string {
  if (expression.kind === 'ident') return expression.name;
  if (expression.kind === 'select') return `${pathOf(expression.operand)}.${expression.field}`;
  return reject('shardRange() first argument: expected field path (e.g. object.metadata.uid)');
}

function isKnownPath(path: string): path is ShardRange['path'] {
  return Object.hasOwn(fields, path);
}

function boundOf(expression: Expression, name: string): string {
  if (expression.kind !== 'literal' || expression.literal.type !== 'string') reject(`${name} must be a string literal`);
  const { value } = expression.literal;
  if (value === hashEnd || /^0x[\da-f]{16}$/.test(value)) return value;
  return reject(`${name} must be a 0x-prefixed 16-digit hex value, got ${JSON.stringify(value)}`);
}

function reject(problem: string): never {
  throw badRequest(`invalid shard selector: ${problem}`);
}
