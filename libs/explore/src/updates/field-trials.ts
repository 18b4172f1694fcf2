import { parseApiVersion } from '@orrery/api/objects';
import { crdOf } from '../scenario/installation.ts';
import { type ManifestObject, manifestId, type Scenario } from '../scenario/scenario.ts';
import type { ObservedStep } from './calm-runs.ts';
import { embeddedTypeOf } from './embedded-types.ts';
import { type Schema, sampleValues } from './sample-values.ts';
import type { FieldEdits, TrialPlan } from './trial-plan.ts';

interface SchemaField {
  readonly path: string;
  readonly name: string;
  readonly schema: Schema;
  readonly current: unknown;
  readonly isRequired: boolean;
  /** How many of it and its parents the sample lacks. */
  readonly distance: number;
  /** It is part of a Kubernetes type. */
  readonly isEmbedded: boolean;
  /** The Kubernetes type that it can stand for. */
  readonly represents?: string | undefined;
  /** The whole spec with this value, and with what the field's new parents require. */
  specWith(value: unknown): unknown;
}

/** In the order of their trials. */
const ranks = { inSample: 0, representative: 1, declaredByCrd: 2, embedded: 3 };

/** One trial for each field in the spec of the first sample of each CRD. The likely ones come first: the sample's fields, and one of each embedded Kubernetes type. */
export function fieldTrials(
  { steps, installation }: Scenario,
  calm: readonly ObservedStep[],
): (TrialPlan & { readonly isLikely: boolean })[] {
  const samples = steps.flatMap(({ action, objects }, step) =>
    action === 'apply' ? objects.map((object) => ({ object, step })) : [],
  );
  return samples
    .filter(({ object }, at) => samples.findIndex((other) => other.object.kind === object.kind) === at)
    .flatMap(({ object, step }) => {
      const stored = calm[step]?.objects.find((one) => manifestId(one.object) === manifestId(object))?.object;
      if (stored === undefined) return [];
      const version = parseApiVersion(stored.apiVersion)?.version;
      const root = crdOf(stored, installation)?.spec.versions.find(({ name }) => name === version)?.schema
        ?.openAPIV3Schema;
      const schema = (root as Schema | undefined)?.properties?.spec;
      return (schema ? fieldEdits(stored, schema) : []).map(({ rank, ...field }, order) => ({
        field,
        step,
        rank,
        order,
      }));
    })
    .sort((a, b) => a.rank - b.rank || a.order - b.order)
    .map(({ field, step, rank }) => ({
      name: `field ${field.object.kind} ${field.field}`,
      from: step + 1,
      to: step,
      chances: [],
      field,
      isLikely: rank <= ranks.representative,
    }));
}

export function fieldEdits(
  sample: ManifestObject & { spec?: unknown },
  schema: Schema,
): (FieldEdits & { readonly rank: number })[] {
  const { apiVersion, kind, metadata, spec: current = {} } = sample;
  const object = { apiVersion, kind, metadata: { namespace: metadata.namespace, name: metadata.name } };
  const spec = {
    path: 'spec',
    name: 'spec',
    schema,
    current,
    isRequired: true,
    distance: 0,
    isEmbedded: false,
    specWith: (value: unknown) => value,
  };
  const fields = [...fieldsBelow(spec)].sort((a, b) => a.distance - b.distance);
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

function editsOf({ path, name, schema, current, isRequired, specWith }: SchemaField): FieldEdits['edits'] {
  const settings = sampleValues(schema, name, current).map((value) => ({
    text: `set ${path} to ${JSON.stringify(value)}`,
    spec: specWith(value),
  }));
  return current === undefined || isRequired
    ? settings
    : [...settings, { text: `remove ${path}`, spec: specWith(undefined) }];
}

function* fieldsBelow(parent: SchemaField): Iterable<SchemaField> {
  const { items, additionalProperties, properties = {}, required = [] } = parent.schema;
  const base = (parent.current ?? sampleValues(parent.schema, parent.name)[0] ?? {}) as object;
  const type = embeddedTypeOf(parent.schema);
  const child = (name: string, schema: Schema): SchemaField => {
    const current = Reflect.get(Object(parent.current), name);
    return {
      path: items ? `${parent.path}[0]` : `${parent.path}.${name}`,
      name,
      schema,
      current,
      isRequired: required.includes(name),
      distance: parent.distance + (current === undefined ? 1 : 0),
      isEmbedded: parent.isEmbedded || type !== undefined,
      represents: type?.property === name ? type.name : undefined,
      specWith: (value) =>
        parent.specWith(Array.isArray(base) ? base.toSpliced(0, 1, value) : { ...base, [name]: value }),
    };
  };
  if (items) return yield* fieldsBelow(child('0', items));
  if (typeof additionalProperties === 'object')
    return yield* fieldsBelow(child(Object.keys(base)[0] ?? 'explored', additionalProperties));
  for (const [name, schema] of Object.entries(properties)) {
    const field = child(name, schema);
    yield field;
    yield* fieldsBelow(field);
  }
}
