import { isEnabled } from '@orrery/api/objects';
import type { CelOverload } from '../library/cel-function.ts';
import type { Expression } from '../syntax/expression.ts';
import type { CelType } from '../types/cel-type.ts';
import { authorizationCheckCost, constructionCost, regexLengthFactor, stringTraversalFactor } from './runtime-cost.ts';
import { add, exactly, multiply, type Range, scale, unknownRange, zero } from './size-range.ts';

/** What is known of an argument. */
export interface Operand {
  readonly node: Expression;
  readonly type: CelType;
  /** `undefined` where nothing is known. */
  readonly size: Range | undefined;
  /** Size of the items of a list, as far as a schema bounds it. */
  itemSize(): Range | undefined;
}

export interface CallArguments {
  readonly target: Operand | undefined;
  readonly args: readonly Operand[];
}

/** Cost of the call alone, and the size of what it gives where that is known. */
export interface CallEstimate {
  readonly cost: Range;
  readonly size?: Range;
}

type EstimateRule = (operands: readonly Operand[]) => CallEstimate;

const one = exactly(1);
/** Addresses have 4 or 16 bytes. */
const addressSize: Range = { min: 4, max: 16 };
/** Patterns of named formats. */
const formatPatternLength = 128;
const formatNameLengthMax = 64;
/** Opaque types whose values compare in no time. */
const quicklyCompared: ReadonlySet<string> = new Set([
  'net.IP',
  'net.CIDR',
  'kubernetes.Quantity',
  'kubernetes.Semver',
  'kubernetes.authorization.Authorizer',
  'kubernetes.authorization.PathCheck',
  'kubernetes.authorization.GroupCheck',
  'kubernetes.authorization.ResourceCheck',
  'kubernetes.authorization.Decision',
]);

/** By name of the function; operands are the target, where there is one, and the arguments. */
const byName: Readonly<Record<string, EstimateRule>> = {
  check: () => ({ cost: exactly(authorizationCheckCost) }),
  fieldSelector: ([, selector]) => ({ cost: selectorCost(sizeOf(selector)) }),
  labelSelector: ([, selector]) => ({ cost: selectorCost(sizeOf(selector)) }),
  isSorted: listTraversal,
  sum: listTraversal,
  max: listTraversal,
  min: listTraversal,
  indexOf: listTraversal,
  lastIndexOf: listTraversal,
  includes: (operands) => (operands[0]?.type.kind === 'list' ? listTraversal(operands) : { cost: sizeOf(operands[0]) }),
  url: traversedInPlace,
  getScheme: urlPart(1),
  getHost: urlPart(1),
  getHostname: urlPart(1),
  getPort: urlPart(1),
  getQuery: urlPart(1),
  getEscapedPath: urlPart(3),
  'jsonpatch.escapeKey': traversedInPlace,
  cidr: traversed,
  isIP: traversed,
  isCIDR: traversed,
  quantity: traversed,
  isQuantity: traversed,
  semver: traversed,
  isSemver: traversed,
  lowerAscii: traversedInPlace,
  upperAscii: traversedInPlace,
  substring: traversedInPlace,
  trim: traversedInPlace,
  replace: replaced,
  split,
  join: joined,
  find: searched,
  findAll: searched,
  validate: ([, text]) => ({
    cost: scale(scale(sizeOf(text), stringTraversalFactor), formatPatternLength * regexLengthFactor),
  }),
  'ip.isCanonical': ([text]) => ({ cost: scale(sizeOf(text), 2 * stringTraversalFactor) }),
};

const byOverload: Readonly<Record<string, EstimateRule>> = {
  string_to_ip: traversed,
  cidr_contains_ip: () => ({ cost: compared(2) }),
  cidr_contains_ip_string: ([, text]) => ({ cost: add(compared(2), scale(sizeOf(text), stringTraversalFactor)) }),
  cidr_contains_cidr: () => ({ cost: add(compared(2), compared(1), one) }),
  cidr_contains_cidr_string: ([, text]) => ({
    cost: add(compared(2), compared(1), one, scale(sizeOf(text), stringTraversalFactor)),
  }),
  string_to_bytes: ([text]) => ({
    cost: scale(sizeOf(text), stringTraversalFactor),
    size: { min: sizeOf(text).min, max: sizeOf(text).max * 4 },
  }),
  bytes_to_string: ([text]) => ({
    cost: scale(sizeOf(text), stringTraversalFactor),
    size: { min: Math.floor(sizeOf(text).min / 4), max: sizeOf(text).max },
  }),
  strings_quote: ([text]) => ({
    cost: scale(sizeOf(text), stringTraversalFactor),
    size: { min: sizeOf(text).min + 2, max: sizeOf(text).max * 2 + 2 },
  }),
  string_format: traversed,
  starts_with_string: ([, part]) => ({ cost: scale(sizeOf(part), stringTraversalFactor) }),
  ends_with_string: ([, part]) => ({ cost: scale(sizeOf(part), stringTraversalFactor) }),
  matches_string: ([text, pattern]) => ({ cost: patternCost(text, pattern) }),
  in_list: ([, list]) => ({ cost: sizeOf(list) }),
  contains_string: ([text, part]) => ({
    cost: multiply(scale(sizeOf(text), stringTraversalFactor), scale(sizeOf(part), stringTraversalFactor)),
  }),
  add_list: ([left, right]) => ({ cost: one, size: add(sizeOf(left), sizeOf(right)) }),
  add_string: concatenated,
  add_bytes: concatenated,
  equals: equality,
  not_equals: smaller,
  ...Object.fromEntries(
    ['less', 'less_equals', 'greater', 'greater_equals'].flatMap((name) => [
      [`${name}_string`, smaller],
      [`${name}_bytes`, smaller],
    ]),
  ),
  list_sets_contains_list: crossed(1),
  list_sets_intersects_list: crossed(1),
  list_sets_equivalent_list: crossed(2),
  list_slice: sliced,
  list_flatten: ([list]) => newList(1, sizeOf(list)),
  list_flatten_int: ([list, depth]) => newList(writtenInt(depth) ?? Number.POSITIVE_INFINITY, sizeOf(list)),
  lists_range: ([count]) => newList(1, exactly(writtenInt(count) ?? Number.POSITIVE_INFINITY)),
  list_reverse: ([list]) => newList(1, sizeOf(list)),
  list_distinct: ([list]) => newList(2, multiply(sizeOf(list), sizeOf(list))),
  ...Object.fromEntries(
    ['int', 'uint', 'double', 'bool', 'duration', 'timestamp', 'string', 'bytes'].flatMap((name) => {
      const isText = name === 'string' || name === 'bytes';
      return [
        [`list_${name}_sort`, ([list]: readonly Operand[]) => sorted(list, isText)],
        [`list_${name}_sortByAssociatedKeys`, ([, keys]: readonly Operand[]) => sorted(keys, isText)],
      ];
    }),
  ),
};

/** cel-go's and Kubernetes' estimate of a call; all that is not listed costs 1. */
export function estimateCall({ name, id }: CelOverload, { target, args }: CallArguments): CallEstimate {
  const rule = byName[name] ?? byOverload[id];
  return rule === undefined ? { cost: one } : rule(target === undefined ? args : [target, ...args]);
}

function traversed([text]: readonly Operand[]): CallEstimate {
  return { cost: scale(sizeOf(text), stringTraversalFactor) };
}

function traversedInPlace([text]: readonly Operand[]): CallEstimate {
  return { cost: scale(sizeOf(text), stringTraversalFactor), size: sizeOf(text) };
}

/** A part is no longer than its URL, unless escaping makes it grow. */
function urlPart(growth: number): EstimateRule {
  return ([url]) => ({
    cost: one,
    ...(isEnabled('celCostBoundsUrlParts') && { size: { min: 0, max: sizeOf(url).max * growth } }),
  });
}

/** A requirement has at least two characters, and is a struct with a list. */
function selectorCost(length: Range): Range {
  const requirements = scale(scale(length, 0.5), constructionCost.list + constructionCost.struct);
  return add(exactly(constructionCost.list), scale(length, stringTraversalFactor), requirements);
}

/** Each element of a list is compared; strings in it character by character. */
function listTraversal([target]: readonly Operand[]): CallEstimate {
  if (target?.type.kind !== 'list') return traversed(target ? [target] : []);
  const isText = ['string', 'bytes'].includes(target.type.element.kind);
  const text = isText ? scale(target.itemSize() ?? unknownRange, stringTraversalFactor) : zero;
  return { cost: multiply(sizeOf(target), add(one, text)) };
}

function replaced([text, from, to]: readonly Operand[]): CallEstimate {
  const [size, fromSize, toSize] = [sizeOf(text), sizeOf(from), sizeOf(to)];
  const most = replacements(size.max, fromSize.min, toSize.max <= fromSize.min);
  const least = replacements(size.min, fromSize.max, fromSize.max <= toSize.min);
  const count: Range = { min: least.count, max: most.count };
  const kept: Range = { min: least.keeps ? size.min : 0, max: most.keeps ? size.max : 0 };
  return { cost: scale(size, 2 * stringTraversalFactor), size: add(multiply(count, toSize), kept) };
}

/** How often a text of that size may have something replaced in it, and whether its own length stays. */
function replacements(size: number, fromSize: number, lengthStays: boolean): { count: number; keeps: boolean } {
  if (fromSize === 0) return { count: size + 1, keeps: true };
  return lengthStays ? { count: 0, keeps: true } : { count: Math.ceil(size / fromSize), keeps: false };
}

/** At most one part for each character, or as many as are asked for. */
function split([text, , limit]: readonly Operand[]): CallEstimate {
  const count = limit && writtenNumber(limit);
  const max = count === undefined ? sizeOf(text).max : count < 0 ? Number.POSITIVE_INFINITY : count;
  return { cost: scale(sizeOf(text), 2 * stringTraversalFactor), size: { min: 0, max } };
}

function joined([list, separator]: readonly Operand[]): CallEstimate {
  const count = sizeOf(list);
  const itemSize = list?.type.kind === 'list' ? (list.itemSize() ?? unknownRange) : zero;
  const between: Range = { min: Math.max(0, count.min - 1), max: Math.max(0, count.max - 1) };
  const separators = separator === undefined ? zero : multiply(sizeOf(separator), between);
  const size = add(multiply(count, itemSize), separators);
  return { cost: scale(size, stringTraversalFactor), size };
}

function searched([text, pattern]: readonly Operand[]): CallEstimate {
  return { cost: patternCost(text, pattern), size: { min: 0, max: sizeOf(text).max } };
}

function patternCost(text: Operand | undefined, pattern: Operand | undefined): Range {
  return multiply(scale(add(sizeOf(text), one), stringTraversalFactor), scale(sizeOf(pattern), regexLengthFactor));
}

function concatenated([left, right]: readonly Operand[]): CallEstimate {
  const size = add(sizeOf(left), sizeOf(right));
  return { cost: scale(size, stringTraversalFactor), size };
}

function equality(operands: readonly Operand[]): CallEstimate {
  const [left, right] = operands.map(({ type }) => (type.kind === 'opaque' ? type.name : undefined));
  if (left === undefined || left !== right) return smaller(operands);
  if (quicklyCompared.has(left)) return { cost: one };
  if (left === 'kubernetes.NamedFormat') {
    return { cost: scale({ min: 1, max: formatNameLengthMax }, stringTraversalFactor) };
  }
  if (left !== 'kubernetes.URL') return smaller(operands);
  return { cost: scale({ min: 1, max: operands[1]?.size?.max ?? 1 }, stringTraversalFactor) };
}

function smaller([left, right]: readonly Operand[]): CallEstimate {
  const max = Math.min(sizeOf(left).max, sizeOf(right).max);
  return { cost: scale({ min: max > 0 ? 1 : 0, max }, stringTraversalFactor) };
}

function crossed(times: number): EstimateRule {
  return ([left, right]) => ({ cost: add(one, scale(multiply(sizeOf(left), sizeOf(right)), times)) });
}

/** From the first number that is written to the last; an end before the start counts as no bound. */
function sliced([list, start, end]: readonly Operand[]): CallEstimate {
  const size = (writtenInt(end) ?? sizeOf(list).max) - (writtenInt(start) ?? 0);
  return newList(1, exactly(size < 0 ? Number.POSITIVE_INFINITY : size));
}

/** Each item is compared with each. */
function sorted(keys: Operand | undefined, isText: boolean): CallEstimate {
  return newList(isText ? 2 + stringTraversalFactor : 2, multiply(sizeOf(keys), sizeOf(keys)));
}

function newList(factor: number, size: Range): CallEstimate {
  return { cost: add(scale(size, factor), one, exactly(constructionCost.list)), size };
}

function compared(times: number): Range {
  return scale({ min: addressSize.min * times, max: addressSize.max * times }, stringTraversalFactor);
}

/** A whole number that stands in the expression, at least 0. */
function writtenInt(operand: Operand | undefined): number | undefined {
  const value = operand && writtenNumber(operand);
  return value === undefined ? undefined : Math.max(0, value);
}

function writtenNumber({ node }: Operand): number | undefined {
  return node.kind === 'literal' && node.literal.type === 'int' ? Number(node.literal.value) : undefined;
}

function sizeOf(operand: Operand | undefined): Range {
  return operand?.size ?? unknownRange;
}
