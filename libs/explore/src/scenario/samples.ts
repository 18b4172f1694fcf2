import { isRecord, parseApiVersion } from '@orrery/api/objects';
import type { ManifestDocument } from '@orrery/manifests';
import { crdOf } from './installation.ts';
import { type ManifestObject, manifestId } from './scenario.ts';

interface Schema {
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema | undefined>>;
  readonly items?: Schema;
  readonly nullable?: boolean;
  readonly default?: unknown;
}

type Sample = ManifestObject & { readonly spec?: object | null };

/** kubebuilder scaffolds a sample for each version of a kind, all with one name and an empty spec. The notes name those that are left out. */
export function usableSamples(
  samples: readonly ManifestDocument[],
  crds: readonly ManifestDocument[],
): { objects: ManifestObject[]; notes: string[] } {
  const filled = samples.map(({ object }) => object).filter((object) => missingFields(object, crds).length === 0);
  const rank = (object: Sample) => (isEmpty(object) ? 2 : 0) + (versionOf(object, crds)?.storage ? 0 : 1);
  const ranked = filled.toSorted((a, b) => rank(a) - rank(b));
  const problemOf = (object: Sample): string | undefined => {
    if (!filled.includes(object)) return `its spec is empty, and needs ${missingFields(object, crds).join(', ')}`;
    const best = ranked.find(
      (other) => manifestId(other) === manifestId(object) && crdOf(other, crds) === crdOf(object, crds),
    );
    return best?.apiVersion === object.apiVersion ? undefined : `it is the same object as that of ${best?.apiVersion}`;
  };
  const judged = samples.map((sample) => ({ ...sample, problem: problemOf(sample.object) }));
  return {
    objects: judged.flatMap(({ object, problem }) => (problem ? [] : withoutNulls(object, crds))),
    notes: judged.flatMap(({ origin, problem }) => (problem ? `Skipping the sample in ${origin}: ${problem}.` : [])),
  };
}

/** Without the fields that YAML leaves null, as in `tls:`. They pass `kubectl apply`, but not a server-side apply. */
export function withoutNulls(object: ManifestObject, crds: readonly ManifestDocument[]): ManifestObject {
  const schema = versionOf(object, crds)?.schema?.openAPIV3Schema as Schema | undefined;
  return schema ? (pruned(withSpec(object), schema) as ManifestObject) : object;
}

function pruned(value: unknown, schema: Schema | undefined): unknown {
  if (Array.isArray(value)) return value.map((item) => pruned(item, schema?.items));
  if (!isRecord(value)) return value;
  const entries = Object.entries(value).flatMap(([name, item]) => {
    const field = schema?.properties?.[name];
    return item === null && field && !field.nullable ? [] : [[name, pruned(item, field)]];
  });
  return Object.fromEntries(entries);
}

function withSpec(sample: Sample): Sample {
  return sample.spec === null ? { ...sample, spec: {} } : sample;
}

function isEmpty({ spec }: Sample): boolean {
  return Object.keys(spec ?? {}).length === 0;
}

/** Of a sample that nobody has filled in. The API server judges all others. */
function missingFields(sample: Sample, crds: readonly ManifestDocument[]): string[] {
  if (sample.spec === undefined || !isEmpty(sample)) return [];
  const spec = (versionOf(sample, crds)?.schema?.openAPIV3Schema as Schema | undefined)?.properties?.spec;
  return spec?.required?.filter((name) => spec.properties?.[name]?.default === undefined) ?? [];
}

function versionOf(sample: Sample, crds: readonly ManifestDocument[]) {
  return crdOf(sample, crds)?.spec.versions?.find(({ name }) => name === parseApiVersion(sample.apiVersion)?.version);
}

/** The API server ignores the namespace in the manifest of a cluster-scoped object. */
export function isManifestOf(manifest: ManifestObject, stored: ManifestObject): boolean {
  if (stored.metadata.namespace) return manifestId(manifest) === manifestId(stored);
  return manifest.kind === stored.kind && manifest.metadata.name === stored.metadata.name;
}
