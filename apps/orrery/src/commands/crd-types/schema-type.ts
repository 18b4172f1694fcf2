import { isRecord } from '@orrery/api/objects';
import { docComment, propertyName, stringLiteral } from './source-text.ts';

/** A node of a CRD's OpenAPI schema, unchecked. */
export type Schema = Readonly<Record<string, unknown>>;

/** Below it a schema is `unknown`. The deepest of well-known CRDs has about 25 levels. */
const depthMax = 64;
const scalars: ReadonlyMap<unknown, string> = new Map([
  ['string', 'string'],
  ['integer', 'number'],
  ['number', 'number'],
  ['boolean', 'boolean'],
]);
const embeddedFields = [
  'apiVersion: string;',
  'kind: string;',
  "metadata?: orrery.Draft<orrery.ApiObject>['metadata'];",
];

/** The TypeScript type of the values that `schema` allows. It may name `orrery`, the import of `orrery/api`. */
export function schemaType(schema: unknown, depth = 0): string {
  return alternatives(schema, depth).join(' | ');
}

/** The lines of an object's fields, without `apiVersion`, `kind` and `metadata` where it is a resource. `typeOf` may replace a field's type. */
export function fieldLines(
  schema: Schema,
  isResource: boolean,
  typeOf: (field: string, schema: unknown) => string,
): string[] {
  const required = Array.isArray(schema.required) ? schema.required : [];
  const lines = Object.entries(isRecord(schema.properties) ? schema.properties : {})
    .filter(([field]) => !isResource || !['apiVersion', 'kind', 'metadata'].includes(field))
    .flatMap(([field, property]) => {
      const { description, default: defaultValue } = isRecord(property) ? property : ({} as Schema);
      // The server fills in defaults before it validates.
      const mark = required.includes(field) && defaultValue === undefined ? '' : '?';
      return [...docComment(description), `${propertyName(field)}${mark}: ${typeOf(field, property)};`];
    });
  return schema['x-kubernetes-preserve-unknown-fields'] === true ? [...lines, '[field: string]: unknown;'] : lines;
}

export function block(lines: readonly string[]): string {
  return lines.length === 0 ? '{}' : `{\n${lines.join('\n').replace(/^/gm, '  ')}\n}`;
}

function alternatives(schema: unknown, depth: number): string[] {
  if (!isRecord(schema) || depth > depthMax) return ['unknown'];
  const types = literals(schema.enum) ?? typesOf(schema, depth + 1);
  return [...new Set(schema.nullable === true ? [...types, 'null'] : types)];
}

function typesOf(schema: Schema, depth: number): string[] {
  if (schema['x-kubernetes-int-or-string'] === true) return ['number', 'string'];
  if (schema.type === 'object') return [objectType(schema, depth)];
  if (schema.type !== 'array') return [scalars.get(schema.type) ?? 'unknown'];
  const items = alternatives(schema.items, depth);
  return [items.length > 1 ? `(${items.join(' | ')})[]` : `${items[0]}[]`];
}

function objectType(schema: Schema, depth: number): string {
  const isResource = schema['x-kubernetes-embedded-resource'] === true;
  const fields = fieldLines(schema, isResource, (_, property) => schemaType(property, depth));
  if (isResource) return block([...embeddedFields, ...fields]);
  if (schema.additionalProperties && !isRecord(schema.properties))
    return `{ [key: string]: ${schemaType(schema.additionalProperties, depth)} }`;
  return fields.length > 0 ? block(fields) : 'object';
}

/** `undefined` unless `values` is an enum of scalars. */
function literals(values: unknown): string[] | undefined {
  if (!Array.isArray(values) || values.length === 0) return undefined;
  if (values.some((value) => typeof value === 'object' && value !== null)) return undefined;
  return values.map((value) => (typeof value === 'string' ? stringLiteral(value) : String(value)));
}
