import { isRecord } from '@orrery/api/objects';
import { type ManifestDocument, ManifestError } from '@orrery/manifests';
import type { Schema } from './schema-type.ts';

/** One served version of a CRD. */
export interface ServedKind {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly isStored: boolean;
  /** The stored version, or where that is not served the first one. It gets the kind's plain name. */
  readonly isMain: boolean;
  readonly schema: Schema;
}

/** The served versions of the CRDs among `documents`; of a CRD that comes twice, the last. Other objects are skipped. Throws `ManifestError`. */
export function servedKinds(documents: readonly ManifestDocument[]): ServedKind[] {
  const crds = documents.filter(({ object }) => object.kind === 'CustomResourceDefinition');
  return [...new Map(crds.map((crd) => [crd.object.metadata.name, crd])).values()].flatMap(versionsOf);
}

function versionsOf({ object, origin }: ManifestDocument): ServedKind[] {
  const refuse = (problem: string): never => {
    throw new ManifestError(origin, `CRD ${object.metadata.name}: ${problem}`);
  };
  const textAt = (parent: unknown, field: string, path: string): string => {
    const value = fieldOf(parent, field);
    return typeof value === 'string' && /^[A-Za-z0-9]/.test(value) ? value : refuse(`${path}.${field} must be a name`);
  };
  if (object.apiVersion !== 'apiextensions.k8s.io/v1')
    refuse(`only apiextensions.k8s.io/v1 is supported, not ${object.apiVersion}`);
  const spec = fieldOf(object, 'spec');
  const names = {
    group: textAt(spec, 'group', 'spec'),
    resource: textAt(fieldOf(spec, 'names'), 'plural', 'spec.names'),
    kind: textAt(fieldOf(spec, 'names'), 'kind', 'spec.names'),
  };
  const scope = fieldOf(spec, 'scope');
  if (scope !== 'Namespaced' && scope !== 'Cluster') refuse('spec.scope must be Namespaced or Cluster');
  const versions = fieldOf(spec, 'versions');
  if (!Array.isArray(versions)) return refuse('spec.versions must be a list');
  const served = versions.filter((version) => fieldOf(version, 'served') === true);
  const main = served.find((version) => version.storage === true) ?? served[0];
  return served.map((entry) => {
    const path = `spec.versions[${versions.indexOf(entry)}]`;
    const schema = fieldOf(entry.schema, 'openAPIV3Schema');
    return {
      ...names,
      version: textAt(entry, 'name', path),
      namespaced: scope === 'Namespaced',
      isStored: entry.storage === true,
      isMain: entry === main,
      schema: isRecord(schema) ? schema : refuse(`${path}.schema.openAPIV3Schema not set`),
    };
  });
}

function fieldOf(parent: unknown, field: string): unknown {
  return isRecord(parent) ? parent[field] : undefined;
}
