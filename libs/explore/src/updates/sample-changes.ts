import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '@orrery/api/objects';
import { editsOf } from './field-trials.ts';
import { likelyValues } from './likely-values.ts';
import { type Content, type Edit, edited, patchBetween, plainJson } from './sample-content.ts';
import type { Schema } from './sample-values.ts';
import { fieldsOfSchema, type SchemaField } from './schema-fields.ts';

/** One new value of one field, or its removal. */
export interface SampleChange {
  readonly field: string;
  readonly edit: Edit;
  /** Once an update has shown them: the new values of what it changes in other objects, by `KEY PATH`. */
  readonly effects?: ReadonlyMap<string, string | undefined>;
}

const textMap: Schema = { type: 'object', additionalProperties: { type: 'string' } };
const metadataSchema: Schema = { type: 'object', properties: { labels: textMap, annotations: textMap } };
/** They turn the operator off, and so would hide the changes beside them. */
const pausing = /(^|\.)(paused?|suspend(ed)?|dryRun)$/i;
const textLengthMax = 200;

/** The changes to screen, the sample's own fields first. Of an embedded Kubernetes type that the sample lacks, only whole values. */
export function sampleChanges(content: Content, declared: Schema, namespaces: readonly string[] = []): SampleChange[] {
  const {
    apiVersion: _,
    kind: __,
    status: ___,
    ...properties
  } = withInferred(declared, content, true).properties ?? {};
  const schema = { ...declared, properties: { ...properties, metadata: metadataSchema } };
  const inSpec = fieldsOfSchema(declared.properties?.spec ?? {}, 'spec', content.spec ?? {});
  const declaredFields = new Map(inSpec.map((field) => [field.path, field]));
  const seen = new Set(['{}']);
  return fieldsOfSchema(schema, '', content, switchedOn)
    .filter(isWorthScreening)
    .flatMap((field) => {
      const plain = declaredFields.get(field.path);
      const removal = field.current === undefined || field.isRequired ? [] : [undefined];
      return [
        ...withNamespaces(field, namespaces),
        ...likelyValues(field.schema, field.path, field.current),
        ...removal,
      ].flatMap((value) => {
        const wanted = plainJson(field.rootWith(value)) as Content;
        const patch = patchBetween(content, wanted);
        if (seen.has(JSON.stringify(patch))) return [];
        seen.add(JSON.stringify(patch));
        const same = plain && editsOf(plain).find((one) => isDeepStrictEqual(edited(content, one), wanted));
        const text = `patch with ${JSON.stringify(patch).slice(0, textLengthMax)}`;
        return {
          field: field.path,
          edit: same ?? { text: field.path.includes('[') ? textOf(field, value) : text, patch },
        };
      });
    });
}

/** A made-up name changes nothing in a list of namespaces. This adds one that is in use, and one that probably is not. */
function withNamespaces({ name, schema, current }: SchemaField, used: readonly string[]): unknown[] {
  if (!/namespace/i.test(name) || schema.items?.type !== 'string') return [];
  const listed: unknown[] = Array.isArray(current) ? current : [];
  return [...used.slice(0, 1), 'kube-public'].filter((one) => !listed.includes(one)).map((one) => [...listed, one]);
}

function textOf({ path }: SchemaField, value: unknown): string {
  return value === undefined ? `remove ${path}` : `set ${path} to ${JSON.stringify(value)}`;
}

function isWorthScreening({ path, schema, distance, isEmbedded, represents }: SchemaField): boolean {
  if (path === 'metadata' || (path === 'spec' && schema.properties) || pausing.test(path)) return false;
  return !isEmbedded || distance === 0 || /^\w+Spec$/.test(represents ?? '');
}

/** A field has no effect while its section is off. */
function switchedOn(section: object, { properties = {} }: Schema): object {
  const name = ['enabled', 'enable', 'create'].find((one) => properties[one]?.type === 'boolean');
  return name ? { ...section, [name]: true } : section;
}

/** Completed from the sample, where the CRD preserves unknown fields. */
function withInferred(schema: Schema, value: unknown, isStruct = false): Schema {
  if (value === undefined || value === null || schema['x-kubernetes-int-or-string']) return schema;
  if (Array.isArray(value)) return { ...schema, type: 'array', items: withInferred(schema.items ?? {}, value[0]) };
  if (!isRecord(value)) return { type: typeof value, ...schema };
  if (typeof schema.additionalProperties === 'object' && !isStruct) return schema;
  const inferred = Object.entries(value).map(([name, item]) => [
    name,
    withInferred(schema.properties?.[name] ?? {}, item),
  ]);
  if (inferred.length === 0) return schema;
  return { ...schema, type: 'object', properties: { ...schema.properties, ...Object.fromEntries(inferred) } };
}
