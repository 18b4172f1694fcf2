import { embeddedTypeOf } from './embedded-types.ts';
import { type Schema, sampleValues } from './sample-values.ts';

export interface SchemaField {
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
  /** The root's value with this one, and with what the field's new parents require. */
  rootWith(value: unknown): unknown;
}

/** Adapts each parent of a field that is set. */
type Adapt = (parent: object, schema: Schema) => object;

/** All fields below `path`, which has the value `current`; those nearest to that value first. */
export function fieldsOfSchema(
  schema: Schema,
  path: string,
  current: unknown,
  adapt: Adapt = (parent) => parent,
): SchemaField[] {
  const root = { path, name: path, schema, current, isRequired: true, distance: 0, isEmbedded: false };
  return [...fieldsBelow({ ...root, rootWith: (value) => value }, adapt)].sort((a, b) => a.distance - b.distance);
}

function* fieldsBelow(parent: SchemaField, adapt: Adapt): Iterable<SchemaField> {
  const { items, additionalProperties, properties = {}, required = [] } = parent.schema;
  const base = (parent.current ?? sampleValues(parent.schema, parent.name)[0] ?? {}) as object;
  const type = embeddedTypeOf(parent.schema);
  const child = (name: string, schema: Schema): SchemaField => {
    const current = Reflect.get(Object(parent.current), name);
    return {
      path: items ? `${parent.path}[0]` : `${parent.path && `${parent.path}.`}${name}`,
      name,
      schema,
      current,
      isRequired: required.includes(name),
      distance: parent.distance + (current === undefined ? 1 : 0),
      isEmbedded: parent.isEmbedded || type !== undefined,
      represents: type?.property === name ? type.name : undefined,
      rootWith: (value) =>
        parent.rootWith(
          Array.isArray(base) ? base.toSpliced(0, 1, value) : { ...adapt(base, parent.schema), [name]: value },
        ),
    };
  };
  if (items) return yield* fieldsBelow(child('0', items), adapt);
  if (typeof additionalProperties === 'object')
    return yield* fieldsBelow(child(Object.keys(base)[0] ?? 'explored', additionalProperties), adapt);
  for (const [name, schema] of Object.entries(properties)) {
    const field = child(name, schema);
    yield field;
    yield* fieldsBelow(field, adapt);
  }
}
