import {
  builtInMergeSchema,
  deducedMergeSchema,
  type ListMergeSchema,
  type MapMergeSchema,
  type MergeSchema,
  type ScalarMergeSchema,
} from '@orrery/api';
import { isEmbedded, isPreserving, itemsOf, propertyOf, type Schema, valuesOf } from '../schema/schema-node.ts';

const objectMeta = 'apimachinery.pkg.apis.meta.v1.ObjectMeta';
const text: ScalarMergeSchema = { kind: 'scalar', scalar: 'string' };
const anyScalar: ScalarMergeSchema = { kind: 'scalar', scalar: 'untyped' };

/** How server-side apply merges the objects of a schema. `isResource`: with the kind, version and metadata of all objects. */
export function customMergeSchema(schema: Schema, isResource: boolean, isBelowPreserving = false): MergeSchema {
  // Unlike pruning, merging accepts unknown fields at any depth below `x-kubernetes-preserve-unknown-fields`.
  const preserves = isBelowPreserving || isPreserving(schema);
  if (isResource || isEmbedded(schema)) return resourceMergeSchema(schema, preserves);
  switch (schema.type) {
    case 'object':
      return mapMergeSchema(schema, preserves, Object.keys(schema.properties ?? {}).length === 0);
    case 'array':
      return listMergeSchema(schema, preserves);
    case 'string':
      return !schema.format || schema.format === 'byte' ? text : anyScalar;
    case 'integer':
    case 'number':
      return { kind: 'scalar', scalar: 'numeric' };
    case 'boolean':
      return { kind: 'scalar', scalar: 'boolean' };
    default:
      return { kind: 'deduced', map: mapMergeSchema(schema, preserves, true) };
  }
}

function resourceMergeSchema(schema: Schema, preserves: boolean): MapMergeSchema {
  const own = mapMergeSchema(schema, preserves, false);
  return {
    ...own,
    field: (name) => {
      if (name === 'metadata') return builtInMergeSchema(objectMeta);
      return name === 'apiVersion' || name === 'kind' ? text : own.field(name);
    },
  };
}

function mapMergeSchema(schema: Schema, preserves: boolean, isFieldless: boolean): MapMergeSchema {
  const fields = new Map<string, MergeSchema>();
  const values = valuesOf(schema);
  const open = values ?? (preserves || isFieldless);
  return {
    kind: 'map',
    atomic: schema['x-kubernetes-map-type'] === 'atomic',
    field: (name) => {
      const property = propertyOf(schema, name);
      if (!property) return undefined;
      return fields.getOrInsertComputed(name, () => customMergeSchema(property, false, preserves));
    },
    values:
      typeof values === 'object' ? customMergeSchema(values, false, preserves) : open ? deducedMergeSchema : undefined,
    defaultOf: (name) => propertyOf(schema, name)?.default,
  };
}

function listMergeSchema(schema: Schema, preserves: boolean): ListMergeSchema {
  const items = itemsOf(schema);
  const listType = schema['x-kubernetes-list-type'];
  return {
    kind: 'list',
    listType: listType === 'map' || listType === 'set' ? listType : 'atomic',
    keys: schema['x-kubernetes-list-map-keys'] ?? [],
    items: items ? customMergeSchema(items, false, preserves) : deducedMergeSchema,
  };
}
