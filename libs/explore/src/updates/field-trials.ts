import type { ManifestObject } from '../scenario/scenario.ts';
import type { Edit } from './sample-content.ts';
import { type Schema, sampleValues } from './sample-values.ts';
import { fieldsOfSchema, type SchemaField } from './schema-fields.ts';

/** Changes of one field, one after another, and then back to what it was. */
export interface FieldEdits {
  readonly object: ManifestObject;
  /** `spec.ports[0].name`. */
  readonly field: string;
  readonly edits: readonly Edit[];
}

/** In the order of their trials. */
const ranks = { inSample: 0, representative: 1, declaredByCrd: 2, embedded: 3 };

/** For each field that `schema` declares for the spec. The sample's fields come first, and then one of each embedded Kubernetes type. */
export function fieldEdits(
  sample: ManifestObject & { spec?: unknown },
  schema: Schema,
): (FieldEdits & { readonly rank: number })[] {
  const { apiVersion, kind, metadata, spec: current = {} } = sample;
  const object = { apiVersion, kind, metadata: { namespace: metadata.namespace, name: metadata.name } };
  const fields = fieldsOfSchema(schema, 'spec', current);
  const byType = Map.groupBy(fields, ({ represents }) => represents);
  const rankOf = (field: SchemaField): number => {
    if (field.distance === 0) return ranks.inSample;
    if (field.represents && byType.get(field.represents)?.[0] === field) return ranks.representative;
    return field.isEmbedded ? ranks.embedded : ranks.declaredByCrd;
  };
  return fields
    .map((field) => ({ object, field: field.path, edits: editsOf(field), rank: rankOf(field) }))
    .filter(({ edits }) => edits.length > 0)
    .sort((a, b) => a.rank - b.rank);
}

export function editsOf({ path, name, schema, current, isRequired, rootWith }: SchemaField): FieldEdits['edits'] {
  const settings = sampleValues(schema, name, current).map((value) => ({
    text: `set ${path} to ${JSON.stringify(value)}`,
    spec: rootWith(value),
  }));
  return current === undefined || isRequired
    ? settings
    : [...settings, { text: `remove ${path}`, spec: rootWith(undefined) }];
}
