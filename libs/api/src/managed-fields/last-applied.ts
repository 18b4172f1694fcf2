import { tryParseJson } from '@orrery/runtime';
import { encodeInOrder } from '../patch/key-order.ts';
import type { ApiObject } from '../resource/resource-type.ts';
import { misfitOf } from './check-applied-value.ts';
import { compareFields } from './compare-fields.ts';
import { extractFields } from './extract-fields.ts';
import type { FieldSet } from './field-set.ts';
import type { MergeSchema } from './merge-schema.ts';

/** Where kubectl's client-side apply keeps the object that it applied last. */
export const lastAppliedAnnotation = 'kubectl.kubernetes.io/last-applied-configuration';

/** Bytes that all annotations of an object may have together; what would go beyond is not written. */
const annotationsBytesMax = 256 * 1024;

export function hasLastApplied(object: ApiObject): boolean {
  return (object.metadata?.annotations?.[lastAppliedAnnotation] ?? '') !== '';
}

/**
 * The fields of the object that still are as client-side apply left them. `undefined` without the annotation, or where it tells of
 * another version.
 */
export function lastAppliedFields(schema: MergeSchema, live: ApiObject): FieldSet | undefined {
  const applied = parsed(live.metadata.annotations?.[lastAppliedAnnotation]);
  if (applied === undefined || applied.apiVersion !== live.apiVersion) return undefined;
  if (!applied.kind || [applied, live].some((object) => misfitOf(schema, object, 'rejected'))) return undefined;
  const { added, modified, removed } = compareFields(schema, applied, live);
  return extractFields(schema, applied).difference(modified).difference(added).difference(removed);
}

/** The object with the annotation telling of the applied one; without the annotation where that is too long. */
export function withLastApplied(object: ApiObject, config: ApiObject): ApiObject {
  const { [lastAppliedAnnotation]: _, ...others } = object.metadata.annotations ?? {};
  const text = textOf(config);
  const bytes = Object.entries({ ...others, [lastAppliedAnnotation]: text })
    .flat()
    .reduce((sum, part) => sum + Buffer.byteLength(part ?? ''), 0);
  const annotations = bytes > annotationsBytesMax ? others : { ...others, [lastAppliedAnnotation]: text };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** Upstream's encoder: keys in order, a newline at the end. */
function textOf(config: ApiObject): string {
  const { annotations: given, ...others } = config.metadata ?? {};
  const { [lastAppliedAnnotation]: _, ...rest } = given ?? {};
  const annotations = given && Object.fromEntries(Object.entries(rest).map(([key, text]) => [key, text ?? '']));
  const metadata = config.metadata && { ...others, ...(annotations && { annotations }) };
  return `${encodeInOrder({ ...config, metadata })}\n`;
}

function parsed(text: string | undefined): ApiObject | undefined {
  if (!text) return undefined;
  const value = tryParseJson(text);
  return typeof value === 'object' && value !== null ? (value as ApiObject) : undefined;
}
