import { type FieldSchema, type FieldType, type ObjectSchema, TypeSchemas } from '../schema/type-schemas.ts';
import { zeroValue } from '../schema/zero-value.ts';
import {
  deducedMergeSchema,
  type ListMergeSchema,
  type MapMergeSchema,
  type MergeSchema,
  opaqueMergeSchema,
  resolveSchema,
  type ScalarMergeSchema,
} from './merge-schema.ts';

/** The merge schema of a type of Kubernetes, by its name in the type facts (`api.core.v1.Pod`). */
export function builtInMergeSchema(typeName: string, types = TypeSchemas.builtIn()): MapMergeSchema {
  const type = types.get(typeName);
  return schemas.getOrInsertComputed(type, () => new TypeMergeSchema(type, types));
}

const schemas = new WeakMap<ObjectSchema, MapMergeSchema>();

/** Fields are read on first use: types contain each other. */
class TypeMergeSchema implements MapMergeSchema {
  readonly kind = 'map';
  readonly values: MergeSchema | undefined;
  readonly atomic: boolean;
  private readonly read = new Map<string, MergeSchema>();

  constructor(
    private readonly type: ObjectSchema,
    private readonly types: TypeSchemas,
  ) {
    this.values = type.fields.size === 0 ? deducedMergeSchema : undefined;
    this.atomic = type.mapType === 'atomic';
  }

  field(name: string): MergeSchema | undefined {
    const known = this.read.get(name);
    if (known !== undefined) return known;
    const field = this.type.fields.get(name);
    if (field === undefined) return undefined;
    const schema = fieldMergeSchema(field, this.types);
    this.read.set(name, schema);
    return schema;
  }

  defaultOf(name: string): unknown {
    // The facts omit defaults that are zero values.
    if (this.type.typeName === 'api.core.v1.LocalObjectReference') return '';
    const field = this.type.fields.get(name);
    return field?.defaultValue ?? (field?.zero === 'written' ? zeroValue(field.type, this.types) : undefined);
  }
}

/** What the field says goes before what its type says. */
function fieldMergeSchema({ type, listType, listMapKeys, mapType }: FieldSchema, types: TypeSchemas): MergeSchema {
  if (type.kind === 'list') return listMergeSchema(type.items, types, listType, listMapKeys);
  const schema = typeMergeSchema(type, types);
  if (mapType === undefined || schema.kind !== 'map' || schema.atomic === (mapType === 'atomic')) return schema;
  return {
    kind: 'map',
    atomic: mapType === 'atomic',
    values: schema.values,
    field: (name) => schema.field(name),
    defaultOf: (name) => schema.defaultOf?.(name),
  };
}

function typeMergeSchema(type: FieldType, types: TypeSchemas): MergeSchema {
  switch (type.kind) {
    case 'object':
      return builtInMergeSchema(type.typeName, types);
    case 'list':
      return listMergeSchema(type.items, types, undefined, []);
    case 'map':
      return { kind: 'map', atomic: false, field: () => undefined, values: typeMergeSchema(type.values, types) };
    case 'scalar':
      return scalars[type.scalar];
    case 'intOrString':
    case 'quantity':
    case 'time':
      return untyped;
    case 'any':
      if (type.typeName.endsWith('.FieldsV1')) return resolveSchema(deducedMergeSchema, {});
      return type.typeName.endsWith('.RawExtension') ? opaqueMergeSchema : deducedMergeSchema;
    default:
      return type satisfies never;
  }
}

function listMergeSchema(
  items: FieldType,
  types: TypeSchemas,
  listType: ListMergeSchema['listType'] = 'atomic',
  keys: readonly string[],
) {
  return {
    kind: 'list',
    listType,
    keys,
    get items() {
      return typeMergeSchema(items, types);
    },
  } as const satisfies ListMergeSchema;
}

const untyped: ScalarMergeSchema = { kind: 'scalar', scalar: 'untyped' };
const text: ScalarMergeSchema = { kind: 'scalar', scalar: 'string' };
const numeric: ScalarMergeSchema = { kind: 'scalar', scalar: 'numeric' };

const scalars = {
  string: text,
  bytes: text,
  int32: numeric,
  int64: numeric,
  double: numeric,
  boolean: { kind: 'scalar', scalar: 'boolean' },
} as const satisfies Record<string, ScalarMergeSchema>;
