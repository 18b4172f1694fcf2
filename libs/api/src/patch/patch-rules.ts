import type { FieldType, TypeSchemas } from '../schema/type-schemas.ts';
import { PatchError } from './patch-error.ts';

/** The type that a part of the document has. */
export interface PatchSchema {
  readonly type: FieldType;
  readonly types: TypeSchemas;
}

/** How strategic merge treats one field. */
export interface FieldRule {
  /** Lists: merge the items instead of replacing the list. */
  readonly merge: boolean;
  /** Objects: replace as a whole instead of merging. */
  readonly replace: boolean;
  /** Lists of objects: the field that tells the items apart. */
  readonly mergeKey: string | undefined;
  /** The type below the field: of the object itself, or of a list's items. */
  readonly child: PatchSchema;
}

/** Fails for a field that the type does not have, and so for all of maps and free JSON. */
export function fieldRule({ type, types }: PatchSchema, key: string, form: 'object' | 'list'): FieldRule {
  if (type.kind !== 'object' && type.kind !== 'any') {
    throw new PatchError(
      'unmergeable',
      `merging an object in json but data type is not struct, instead is: ${type.kind}`,
    );
  }
  const field = type.kind === 'object' ? types.get(type.typeName).fields.get(key) : undefined;
  if (!field) {
    const owner = type.typeName.split('.').at(-1);
    throw new PatchError(
      'unmergeable',
      `unable to find api field in struct ${owner} for the json field ${JSON.stringify(key)}`,
    );
  }
  if (form === 'list' && field.type.kind !== 'list' && field.zero !== 'kept') {
    throw new PatchError('unmergeable', 'expected slice or array type, but got: struct');
  }
  return {
    merge: field.patchStrategies.includes('merge'),
    replace: field.patchStrategies.includes('replace'),
    mergeKey: field.mergeKey,
    child: { type: field.type.kind === 'list' ? field.type.items : field.type, types },
  };
}
