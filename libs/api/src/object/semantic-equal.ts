import { Quantity } from '../quantity/quantity.ts';
import { isRecord } from '../schema/json-object.ts';
import { fieldsEqual, itemsEqual } from './deep-equal.ts';

/**
 * Equality of API values as upstream's `Semantic.DeepEqual`: `null` and empty lists are the same as none, and quantities are compared by
 * their amount (`1000m` is `1`) where they stand in a map of amounts or an `emptyDir`. An empty object may be a choice (`emptyDir: {}`), and is not the same as none.
 */
export function semanticEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (isNone(a) || isNone(b)) return isNone(a) && isNone(b);
  if (Array.isArray(a) || Array.isArray(b)) return itemsEqual(a, b, semanticEqual);
  return isRecord(a) && isRecord(b) && fieldsEqual(a, b, fieldEqual);
}

const amountMaps: ReadonlySet<string> = new Set([
  'limits',
  'requests',
  'capacity',
  'allocatable',
  'overhead',
  'hard',
  'used',
  'allocatedResources',
]);

function fieldEqual(a: unknown, b: unknown, name: string): boolean {
  if (name === 'emptyDir' && isRecord(a) && isRecord(b)) return fieldsEqual(a, b, amountEqual);
  const areAmounts = amountMaps.has(name) && (isRecord(a) || isRecord(b));
  return areAmounts ? fieldsEqual(amountsOf(a), amountsOf(b), amountEqual) : semanticEqual(a, b);
}

function amountsOf(value: unknown): Readonly<Record<string, unknown>> {
  return isRecord(value) ? value : {};
}

function amountEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  const amount = amountOf(a);
  const other = amountOf(b);
  return amount !== undefined && other !== undefined ? amount.equals(other) : semanticEqual(a, b);
}

function amountOf(value: unknown): Quantity | undefined {
  return typeof value === 'string' || typeof value === 'number' ? Quantity.tryParse(value) : undefined;
}

function isNone(value: unknown): boolean {
  return value === undefined || value === null || (Array.isArray(value) && value.length === 0);
}
