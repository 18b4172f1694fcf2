import type { CelOverload } from '../library/cel-function.ts';
import { lengthOf } from '../library/conversions.ts';
import { FormatValue } from '../library/format-functions.ts';
import { type CelValue, OptionalValue } from '../values/cel-value.ts';
import { ListValue } from '../values/list-value.ts';
import { MapValue } from '../values/map-value.ts';

/** Going through one character. */
export const stringTraversalFactor = 0.1;
/** One character of a pattern: patterns have about one state per four characters. */
export const regexLengthFactor = 0.25;
/** Allows two questions to the authorizer per expression. */
export const authorizationCheckCost = 350_000;
export const constructionCost = { list: 10, map: 30, struct: 40 } as const;

/** What cel-go does without moving elements, and we by copying them, costs this much per element. */
const copyFactor = 0.1;
/** A step of work that cel-go does not count at all; little enough not to be seen in expressions that mean no harm. */
export const meteredStepCost = 0.5;

/** A failure that a loop or `||` passes over. cel-go does not count it; here it is an exception. */
export const failureCost = 20;
/** Characters of a string argument for one more unit: functions that cel-go counts as 1 still read all of it. */
const longTextLength = 1_024;

type CostRule = (args: readonly CelValue[]) => number;

const traverseFirst: CostRule = ([first]) => traversal(first, 1);
const traverseFirstTwice: CostRule = ([first]) => traversal(first, 2);
const regexCost: CostRule = ([text, pattern]) => patternCost(sizeOf(text), sizeOf(pattern));
const smaller: CostRule = ([left, right]) => Math.ceil(Math.min(sizeOf(left), sizeOf(right)) * stringTraversalFactor);
const sum: CostRule = ([left, right]) => Math.ceil((sizeOf(left) + sizeOf(right)) * stringTraversalFactor);
const elements: CostRule = ([first]) => elementTraversal(first);
const selectorCost: CostRule = ([, selector]) => {
  const requirements = Math.ceil(sizeOf(selector) * 0.5);
  return (
    constructionCost.list + traversal(selector, 1) + requirements * (constructionCost.list + constructionCost.struct)
  );
};

/** Kubernetes' costs, by name of the function; they go before those of CEL itself. */
const byName: Readonly<Record<string, CostRule>> = {
  check: () => authorizationCheckCost,
  fieldSelector: selectorCost,
  labelSelector: selectorCost,
  isSorted: elements,
  sum: elements,
  max: elements,
  min: elements,
  indexOf: elements,
  includes: elements,
  lastIndexOf: elements,
  url: traverseFirst,
  lowerAscii: traverseFirst,
  upperAscii: traverseFirst,
  substring: traverseFirst,
  trim: traverseFirst,
  split: traverseFirstTwice,
  find: regexCost,
  findAll: regexCost,
  cidr: traverseFirst,
  isIP: traverseFirst,
  isCIDR: traverseFirst,
  'ip.isCanonical': traverseFirstTwice,
  quantity: traverseFirst,
  isQuantity: traverseFirst,
  validate: ([format, text]) => patternCost(sizeOf(text), format instanceof FormatValue ? format.patternLength : 0),
  semver: traverseFirst,
  isSemver: traverseFirst,
  containsIP: (args) => containment(args, 2),
  containsCIDR: (args) => containment(args, 2) + Math.ceil(prefixBytes(args[0]) * stringTraversalFactor) + 1,
  'sets.contains': (args) => product(args, 1),
  'sets.intersects': (args) => product(args, 1),
  'sets.equivalent': (args) => product(args, 2),
  'jsonpatch.escapeKey': traverseFirst,
  matches: regexCost,
  slice: ([, start, end]) => newList(1, Math.max(0, Number(end) - Number(start))),
  flatten: ([list, depth = 1n]) => newList(Math.max(0, Number(depth)), sizeOf(list)),
  'lists.range': ([count]) => newList(1, Math.max(0, Number(count))),
  reverse: ([list]) => newList(1, sizeOf(list)),
  distinct: ([list]) => selfComparison(list),
  sort: ([list]) => selfComparison(list),
  '@sortByAssociatedKeys': ([, keys]) => selfComparison(keys),
  join: ([list, separator]) => joined(list, separator),
};

/** Costs of CEL's own functions, by overload; all others cost 1. */
const byOverload: Readonly<Record<string, CostRule>> = {
  string_to_ip: traverseFirst,
  starts_with_string: traverseFirst,
  ends_with_string: traverseFirst,
  string_to_bytes: traverseFirst,
  bytes_to_string: traverseFirst,
  string_format: ([text, list]) => traversal(text, 1) + elementTraversal(list),
  string_replace_string_string: replacement,
  string_replace_string_string_int: replacement,
  add_list: ([left, right]) =>
    1 + Math.floor(((left as ListValue).grows ? 0 : sizeOf(left)) * copyFactor + (sizeOf(right) - 1) * copyFactor),
  '@mapInsert_map_key_value': copiedMap,
  '@mapInsert_map_map': copiedMap,
  strings_quote: traverseFirst,
  in_list: ([, list]) => sizeOf(list),
  equals: smaller,
  not_equals: smaller,
  ...Object.fromEntries(
    ['less', 'less_equals', 'greater', 'greater_equals'].flatMap((name) => [
      [`${name}_string`, smaller],
      [`${name}_bytes`, smaller],
    ]),
  ),
  add_string: sum,
  add_bytes: sum,
  contains_string: ([text, part]) =>
    Math.ceil(sizeOf(text) * stringTraversalFactor) * Math.ceil(sizeOf(part) * stringTraversalFactor),
};

/** cel-go's and Kubernetes' costs of a call, known before it is made. */
export function callCost(overload: CelOverload, args: readonly CelValue[]): number {
  let cost = ruleOf(overload)(args);
  for (const arg of args) if (typeof arg === 'string') cost += Math.floor(arg.length / longTextLength);
  return cost;
}

const rules = new WeakMap<CelOverload, CostRule>();
const one: CostRule = () => 1;

function ruleOf(overload: CelOverload): CostRule {
  const known = rules.get(overload);
  if (known) return known;
  const rule = byName[overload.name] ?? byOverload[overload.id] ?? one;
  rules.set(overload, rule);
  return rule;
}

/** Going through the text and making the new one. */
function replacement([text, from, to]: readonly CelValue[]): number {
  const times = from === '' ? sizeOf(text) + 1 : sizeOf(text) / sizeOf(from);
  return (
    traversal(text, 2) +
    Math.floor(Math.max(0, times * (sizeOf(to) - sizeOf(from)) - sizeOf(text)) * stringTraversalFactor)
  );
}

function copiedMap([map]: readonly CelValue[]): number {
  return 1 + Math.floor(sizeOf(map) * copyFactor);
}

/** Twice the length of the text to be. */
function joined(list: CelValue | undefined, separator: CelValue | undefined): number {
  if (!(list instanceof ListValue)) return 1;
  let size = separator === undefined ? 0 : sizeOf(separator) * Math.max(0, list.length - 1);
  for (const element of list) size += sizeOf(element);
  return Math.max(Math.ceil(size * 2 * stringTraversalFactor), Math.floor(list.length * copyFactor));
}

function traversal(value: CelValue | undefined, times: number): number {
  return Math.ceil(sizeOf(value) * times * stringTraversalFactor);
}

function patternCost(textLength: number, patternLength: number): number {
  return Math.ceil((1 + textLength) * stringTraversalFactor) * Math.ceil(patternLength * regexLengthFactor);
}

/** Each element of a list, each byte of a text; what an element contains counts by its size. */
function elementTraversal(value: CelValue | undefined): number {
  if (typeof value === 'string') return Math.floor(Buffer.byteLength(value) * stringTraversalFactor);
  if (value instanceof Uint8Array) return Math.floor(value.length * stringTraversalFactor);
  if (!(value instanceof ListValue)) return 1;
  let cost = 0;
  for (const element of value) cost += element instanceof ListValue ? element.length : elementTraversal(element);
  // Short strings cost nothing upstream, however many they are.
  return Math.max(cost, Math.floor(value.length * copyFactor));
}

/** Comparing addresses, and reading the second one where it is a text. */
function containment([network, other]: readonly CelValue[], times: number): number {
  const comparison = Math.ceil(prefixBytes(network) * times * stringTraversalFactor);
  return comparison + (typeof other === 'string' ? traversal(other, 1) : 0);
}

/** Of `10.0.0.0/8` it is 1. */
function prefixBytes(network: CelValue | undefined): number {
  return Math.ceil(Number(String(network).split('/')[1]) / 8);
}

function product([left, right]: readonly CelValue[], times: number): number {
  return 1 + sizeOf(left) * sizeOf(right) * times;
}

/** Each item with each. */
function selfComparison(list: CelValue | undefined): number {
  const first = list instanceof ListValue ? list.at(0) : undefined;
  const isText = typeof first === 'string' || first instanceof Uint8Array;
  return newList(isText ? 2 + stringTraversalFactor : 2, sizeOf(list) ** 2);
}

function newList(factor: number, size: number): number {
  return Math.floor(size * factor) + 1 + constructionCost.list;
}

/** What `size()` gives, 1 for values without a size. */
export function sizeOf(value: CelValue | undefined): number {
  if (typeof value === 'string') return lengthOf(value);
  if (value instanceof ListValue || value instanceof Uint8Array) return value.length;
  if (value instanceof OptionalValue && value.value !== undefined) return sizeOf(value.value);
  return value instanceof MapValue ? value.size : 1;
}
