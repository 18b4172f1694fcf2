import { Findings } from '../errors/findings.ts';
import { goText } from '../patch/go-text.ts';
import { isJsonArray, isJsonObject, type JsonValue } from '../patch/json-value.ts';
import { itemElement } from './list-items.ts';
import { ManagedFieldsError } from './managed-fields-error.ts';
import {
  childSchema,
  type ListMergeSchema,
  type MapMergeSchema,
  type MergeSchema,
  resolveSchema,
  type ScalarMergeSchema,
} from './merge-schema.ts';
import { elementText, type PathElement } from './path-element.ts';

/** Throws `ManagedFieldsError` with all that keeps a value from being merged by its schema, as upstream words it. */
export function checkAppliedValue(schema: MergeSchema, value: unknown): void {
  const findings = new Findings();
  check(schema, value, '', findings);
  const [first, ...more] = findings.items;
  if (first === undefined) return;
  throw new ManagedFieldsError(more.length === 0 ? first : ['errors:', first, ...more].join('\n  '));
}

function check(schema: MergeSchema, value: unknown, path: string, findings: Findings): void {
  if (value === null || value === undefined || findings.isFull) return;
  const resolved = resolveSchema(schema, value);
  if (resolved.kind === 'scalar') {
    const finding = scalarFinding(resolved, value);
    if (finding !== undefined) findings.add(at(path, finding));
  } else if (resolved.kind === 'list' && isJsonArray(value)) checkList(resolved, value, path, findings);
  else if (resolved.kind === 'map' && isJsonObject(value)) checkMap(resolved, value, path, findings);
  else findings.add(at(path, `expected ${resolved.kind}, got &{${goText(value as JsonValue)}}`));
}

function scalarFinding({ scalar }: ScalarMergeSchema, value: unknown): string | undefined {
  const shown = () => goText(value as JsonValue);
  switch (scalar) {
    case 'numeric':
      return typeof value === 'number' || typeof value === 'bigint'
        ? undefined
        : `expected numeric (int or float), got ${goTypeOf(value)}`;
    case 'string':
      return typeof value === 'string' ? undefined : `expected string, got &value.valueUnstructured{Value:${shown()}}`;
    case 'boolean':
      return typeof value === 'boolean' ? undefined : `expected boolean, got &{${shown()}}`;
    case 'untyped':
      return typeof value === 'object' ? `expected any scalar, got &{${shown()}}` : undefined;
    default:
      return scalar satisfies never;
  }
}

/** Ends at an item that nothing tells apart: what is below it has no path. */
function checkList(schema: ListMergeSchema, list: readonly unknown[], path: string, findings: Findings): void {
  const seen = new Set<PathElement>();
  for (const [index, item] of list.entries()) {
    const { element, problem } = stepTo(schema, item, index);
    if (problem !== undefined) {
      findings.add(at(path, `element ${index}: ${problem}`));
      return;
    }
    if (seen.has(element)) findings.add(at(path, `duplicate entries for key ${elementText(element)}`));
    if (schema.listType !== 'atomic') seen.add(element);
    check(schema.items, item, path + elementText(element), findings);
  }
}

function stepTo(schema: ListMergeSchema, item: unknown, index: number): { element: PathElement; problem?: string } {
  if (schema.listType === 'atomic') return { element: `i:${index}` };
  try {
    return { element: itemElement(schema, item) };
  } catch (error) {
    if (error instanceof ManagedFieldsError) return { element: '', problem: error.message };
    throw error;
  }
}

/** Ends at a field that is not declared, as upstream does. */
function checkMap(
  schema: MapMergeSchema,
  map: Readonly<Record<string, unknown>>,
  path: string,
  findings: Findings,
): void {
  for (const key of Object.keys(map)) {
    const childPath = `${path}.${key}`;
    if (schema.field(key) === undefined && schema.values === undefined) {
      findings.add(at(childPath, 'field not declared in schema'));
      return;
    }
    check(childSchema(schema, key), map[key], childPath, findings);
  }
}

function at(path: string, text: string): string {
  return path === '' ? text : `${path}: ${text}`;
}

function goTypeOf(value: unknown): string {
  if (Array.isArray(value)) return '[]interface {}';
  if (typeof value === 'object') return 'map[string]interface {}';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}
