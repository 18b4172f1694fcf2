import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { JsonRecord } from '../../run/json-path.ts';
import {
  freeObject,
  integer,
  keyedBy,
  listOf,
  mapOf,
  objectOf,
  text,
  versionOf,
} from '../custom-resources/test-crd.ts';

/** A kind, with templates for `variantOf`. */
export interface Subject {
  /** `apiVersion kind` */
  readonly type: string;
  readonly fields: JsonRecord;
  readonly status?: JsonRecord;
  readonly mergeKeys: Readonly<Record<string, string>>;
  readonly isScalable?: boolean;
  /** It has the same fields. */
  readonly otherVersion?: string;
}

export function readSubjects(): Subject[] {
  const { metadata, mergeKeys, subjects } = parse(readFileSync(new URL('subjects.yaml', import.meta.url), 'utf8'));
  return (subjects as Subject[]).map((subject) => ({
    ...subject,
    fields: { 'metadata!': metadata, ...subject.fields },
    mergeKeys: { ...mergeKeys, ...subject.mergeKeys },
  }));
}

const port = objectOf(
  { port: integer, protocol: { ...text, default: 'TCP' }, name: text, tags: mapOf(text) },
  { required: ['port'] },
);

/** `changed`: other schemas for fields of the spec. */
export function gadgetVersions(changed: JsonRecord = {}): JsonRecord[] {
  const spec = objectOf({
    replicas: integer,
    mode: { ...text, default: 'slow' },
    note: { ...text, nullable: true },
    limit: { 'x-kubernetes-int-or-string': true },
    tags: mapOf(text),
    selector: mapOf(text, { 'x-kubernetes-map-type': 'atomic' }),
    args: listOf(text),
    zones: listOf(integer, { 'x-kubernetes-list-type': 'set' }),
    ports: listOf(port, keyedBy('port', 'protocol')),
    free: freeObject,
    template: { ...freeObject, 'x-kubernetes-embedded-resource': true },
    ...changed,
  });
  const condition = objectOf({ type: text }, { ...freeObject, required: ['type'] });
  const schema = objectOf({
    spec,
    status: objectOf({ replicas: integer, conditions: listOf(condition, keyedBy('type')) }),
  });
  const subresources = {
    status: {},
    scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' },
  };
  return [versionOf(schema, { subresources }), versionOf(schema, { name: 'v2', storage: false, subresources })];
}

/** Atomic where the first schema is granular, and the reverse. */
export const otherTopology = {
  tags: mapOf(text, { 'x-kubernetes-map-type': 'atomic' }),
  selector: mapOf(text),
  args: listOf(text, { 'x-kubernetes-list-type': 'set' }),
  zones: listOf(integer),
  ports: listOf(port),
};
