import {
  type ApiObject,
  apiVersionOf,
  childSchema,
  type MergeSchema,
  mergeSchemaOf,
  mergeValues,
  misfitOf,
  type ResourceInfo,
  releaseOf,
  resolveSchema,
} from '@orrery/api';
import { BuiltMap, type CelValue, ListValue, ObjectValue } from '@orrery/cel';
import { jsonOfConstructed } from './constructed-object.ts';
import { MutationError } from './mutation-error.ts';

/** Merges the object that an `applyConfiguration` expression gives into `object`, as server-side apply does, without owners. */
export function mergeAppliedValue(row: ResourceInfo, object: ApiObject, value: CelValue): ApiObject {
  if (!(value instanceof ObjectValue))
    throw new MutationError('unsupported return type from ApplyConfiguration expression');
  const schema = mergeSchemaOf(row);
  const applied = {
    ...(jsonOfConstructed(value) as Record<string, unknown>),
    kind: row.kind,
    apiVersion: apiVersionOf(row),
  };
  checkConvertible(schema, value, '', false);
  checkTyped(schema, applied, 'patch');
  const atomics = atomicPaths(schema, applied, '');
  if (atomics.length > 0) {
    const paths = atomics.join(', ');
    throw new MutationError(
      `error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: ${paths}`,
    );
  }
  const takesDuplicates = releaseOf(row).has('mutatingPoliciesMergeDuplicates');
  // Decoding has checked the types of a built-in kind.
  if (row.custom || !takesDuplicates) checkTyped(schema, object, 'original', takesDuplicates);
  return structuredClone(mergeValues(schema, object, applied)) as ApiObject;
}

function checkTyped(schema: MergeSchema, object: object, role: 'patch' | 'original', takesDuplicates = false): void {
  const misfit = misfitOf(schema, object, takesDuplicates ? 'allowed' : 'rejected');
  if (misfit !== undefined) throw new MutationError(conversionFailure(role, misfit));
}

function conversionFailure(role: string, problem: string): string {
  return `error applying patch: failed to convert ${role} object to typed object: ${problem}`;
}

/** Upstream can convert neither `null`, nor a map literal inside a list or map literal: that one must be written as `Object.a{…}`. */
function checkConvertible(schema: MergeSchema | undefined, value: CelValue, path: string, isInLiteral: boolean): void {
  if (schema === undefined) return;
  if (value === null || (isInLiteral && value instanceof BuiltMap))
    throw new MutationError(conversionFailure('patch', `${path}: ${unconvertedText(schema, value)}`));
  if (schema.kind === 'list' && value instanceof ListValue) {
    for (const item of value) checkConvertible(schema.items, item, path, true);
  } else if (schema.kind === 'map' && (value instanceof ObjectValue || value instanceof BuiltMap)) {
    for (const name of value instanceof BuiltMap ? [...value.keys()].map(String) : value.names())
      checkConvertible(
        schema.field(name) ?? schema.values,
        value.get(name) ?? null,
        `${path}.${name}`,
        value instanceof BuiltMap,
      );
  }
}

function unconvertedText(schema: MergeSchema, value: BuiltMap | null): string {
  const wanted = schema.kind === 'scalar' ? schema.scalar : schema.kind;
  if (value === null)
    return `expected ${wanted}, got ${wanted === 'string' ? '&value.valueUnstructured{Value:0}' : '&{NULL_VALUE}'}`;
  return `expected ${wanted}, got &{map[${[...value.entries()]
    .map((entry) => entry.join(':'))
    .sort()
    .join(' ')}]}`;
}

/** Parts that a merge would replace as a whole: whoever writes an expression rarely means that. */
function atomicPaths(schema: MergeSchema, value: unknown, path: string): string[] {
  if (typeof value !== 'object' || value === null) return [];
  const resolved = resolveSchema(schema, value);
  if (resolved.kind === 'map' && !Array.isArray(value)) {
    const below = Object.entries(value).flatMap(([key, child]) => {
      const isDeclared = resolved.field(key) !== undefined;
      return isDeclared ? atomicPaths(childSchema(resolved, key), child, `${path}.${key}`) : [];
    });
    return resolved.atomic ? [path, ...below] : below;
  }
  if (resolved.kind === 'list' && Array.isArray(value)) {
    const below = value.flatMap((item, index) => atomicPaths(resolved.items, item, `${path}[${index}]`));
    return resolved.listType === 'atomic' ? [path, ...below] : below;
  }
  return [];
}
