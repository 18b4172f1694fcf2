import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { KubernetesRelease, type ResourceInfo, ResourceTable } from '@orrery/api';
import { invariant } from '@orrery/runtime';
import { parseAllDocuments } from 'yaml';
import { type JsonRecord, valueAt } from '../../run/json-path.ts';
import { comparedVersion } from '../../run/suite.ts';

export const release = KubernetesRelease.of({ kubernetesVersion: comparedVersion });

/** A valid object. It is really stored for a while, so a cluster-scoped one must not affect other samples. */
export interface Sample {
  /** `topic/Kind/name` */
  readonly title: string;
  readonly name: string;
  readonly resource: ResourceInfo;
  readonly object: JsonRecord;
  /** From the document's `cases`, which is no part of the object. */
  readonly cases: readonly PickedCase[];
}

/** A hand-picked mistake. It is sent as create, update and apply, at every scale. */
export interface PickedCase {
  /** Such as `spec.ports.0.name`. The sample must have its parent. */
  readonly path: string;
  /** Without this and `json`, the field is removed. */
  readonly value?: unknown;
  /** A number as it is to be written. */
  readonly json?: string;
}

export function readSamples(): Sample[] {
  return readdirSync(new URL('samples', import.meta.url))
    .sort()
    .flatMap((file) => readDocuments(`samples/${file}`).map((object) => sampleOf(basename(file, '.yaml'), object)));
}

export function readDocuments(file: string): JsonRecord[] {
  return parseAllDocuments(readFileSync(new URL(file, import.meta.url), 'utf8'), { merge: true }).flatMap(
    (document) => {
      invariant(document.errors.length === 0, `${file}: ${document.errors[0]?.message}`);
      return document.toJS({ maxAliasCount: -1 }) ?? [];
    },
  );
}

function sampleOf(topic: string, { cases = [], ...object }: JsonRecord): Sample {
  const [version = '', group = ''] = String(object.apiVersion).split('/').reverse();
  const resource = ResourceTable.builtIn(release).byKind(group, version, String(object.kind));
  invariant(resource, `${topic}: unknown kind ${object.apiVersion} ${object.kind}`);
  const name = String(valueAt(object, 'metadata', 'name'));
  return { title: `${topic}/${resource.kind}/${name}`, name, resource, object, cases: cases as PickedCase[] };
}
