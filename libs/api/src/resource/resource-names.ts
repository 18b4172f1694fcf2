import type { CustomResourceDefinition } from '../generated/kinds.ts';
import { ResourceTable } from './resource-table.ts';

/** A resource with all the names that kubectl accepts for it. */
export interface NamedResource {
  /** What its objects are stored as. All versions share it, and so do the two groups of Events. */
  readonly stored: { readonly group: string; readonly resource: string; readonly namespaced: boolean };
  /** Plural, singular, kind and short names, in lower case. */
  readonly names: readonly string[];
  readonly group: string;
  readonly versions: readonly string[];
}

/** Whether kubectl would take `text` for the resource: `po`, `Deployment`, `deployments.apps`, `deployments.v1.apps`. */
export function isResourceNamed({ names, group, versions }: NamedResource, text: string): boolean {
  const [name = '', ...rest] = text.toLowerCase().split('.');
  const qualifier = rest.join('.');
  return (
    names.includes(name) &&
    (qualifier === '' ||
      `${group}.`.startsWith(`${qualifier}.`) ||
      versions.some((version) => `${version}.${group}` === qualifier || (group === '' && version === qualifier)))
  );
}

/** The resources of all Kubernetes versions. */
export function namedBuiltInResources(): NamedResource[] {
  return ResourceTable.ofAnyVersion()
    .all()
    .map(({ storage, namespaced, resource, singular, kind, shortNames, group, version }) => ({
      stored: { group: storage.group, resource: storage.resource, namespaced },
      names: [resource, singular, kind.toLowerCase(), ...shortNames],
      group,
      versions: [version],
    }));
}

export function namedCustomResource({
  group,
  scope,
  versions,
  names,
}: CustomResourceDefinition['spec']): NamedResource {
  const { plural, kind, singular = kind, shortNames = [] } = names;
  return {
    stored: { group, resource: plural, namespaced: scope === 'Namespaced' },
    names: [plural, singular, kind, ...shortNames].map((name) => name.toLowerCase()),
    group,
    versions: versions.map(({ name }) => name),
  };
}
