import type { ApiGroupDiscovery, GroupVersionResource } from '@orrery/api/objects';

/** A resource as discovery lists it. */
export interface ServedResource extends GroupVersionResource {
  /** As in a manifest: `Deployment`. */
  readonly kind: string;
  /** False for a cluster-scoped kind. */
  readonly namespaced: boolean;
  /** What the server supports for it, whatever the user may do. */
  readonly verbs: readonly string[];
}

/** What an API server offers, extension servers behind it included. */
export interface Discovery {
  /** Each resource once, in the first version of its group that has it. */
  readonly resources: readonly ServedResource[];
  /** Group versions whose server does not answer, so that their resources are not known: `metrics.k8s.io/v1beta1`. */
  readonly stale: readonly string[];
}

/** Servers have v2 from 1.30 on, and v2beta1, which has the same form, from 1.27 on. */
export const discoveryAccept = [
  ...['v2', 'v2beta1'].map((version) => `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`),
  'application/json',
].join();

/** Servers leave out what is empty, or say `null`. */
export function readDiscovery(groups: readonly ApiGroupDiscovery[]): Discovery {
  const resources = new Map<string, ServedResource>();
  const stale: string[] = [];
  for (const { metadata, versions } of groups) {
    const group = metadata.name ?? '';
    for (const { version, freshness, resources: served } of versions ?? []) {
      if (freshness === 'Stale') {
        stale.push(`${group}/${version}`);
        continue;
      }
      for (const { resource, responseKind, scope, verbs } of served ?? []) {
        const id = `${group}/${resource}`;
        // Without verbs it only stands there for its subresources.
        if (!verbs?.length || resources.has(id)) continue;
        resources.set(id, {
          group,
          version,
          resource,
          kind: responseKind?.kind ?? '',
          namespaced: scope === 'Namespaced',
          verbs,
        });
      }
    }
  }
  return { resources: [...resources.values()], stale };
}
