import {
  type CustomResourceDefinition,
  qualifiedResource,
  type ResourceInfo,
  ResourceTable,
} from '@orrery/api/objects';
import type { ServedResource } from '@orrery/client';
import { ProblemError } from '../problem.ts';
import type { Kind } from '../protocol.ts';
import { RowPrinter } from '../rows/row.ts';

/** Those that can be listed. The two groups of Events serve the same objects, so only the core one is shown. */
export function kindsOf(resources: readonly (ServedResource & Partial<Pick<ResourceInfo, 'shortNames'>>)[]): Kind[] {
  return resources
    .filter(({ group, verbs }) => verbs.includes('list') && group !== 'events.k8s.io')
    .map(({ group, version, resource, kind, namespaced, verbs, shortNames = [] }) => {
      const builtIn = ResourceTable.ofAnyVersion().find(group, version, resource);
      const id = qualifiedResource({ group, resource });
      const names = builtIn?.shortNames ?? shortNames;
      return { id, group, version, resource, kind, namespaced, verbs, shortNames: names, custom: !builtIn };
    });
}

/** Each in its storage version, as the history has the objects. */
export function storedKinds(definitions: readonly CustomResourceDefinition[]): Kind[] {
  const builtIn = ResourceTable.builtIn()
    .all()
    .filter(({ version, storage, verbs }) => version === storage.version && verbs.includes('watch'));
  const custom = definitions.map(({ spec: { group, names, scope, versions } }) => ({
    group,
    version: versions.find(({ storage }) => storage)?.name ?? '',
    resource: names.plural,
    kind: names.kind,
    namespaced: scope === 'Namespaced',
    verbs: ['list'],
    shortNames: names.shortNames,
  }));
  return kindsOf([...builtIn, ...custom]);
}

const commonIds = [
  'deployments.apps',
  'pods',
  'replicasets.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'controllerrevisions.apps',
  'jobs.batch',
  'cronjobs.batch',
  'services',
  'endpointslices.discovery.k8s.io',
  'ingresses.networking.k8s.io',
  'nodes',
  'namespaces',
  'configmaps',
  'secrets',
  'serviceaccounts',
  'persistentvolumeclaims',
  'resourceclaims.resource.k8s.io',
  'horizontalpodautoscalers.autoscaling',
  'poddisruptionbudgets.policy',
];
const customKindsMax = 24;

/** The API cannot be queried across kinds, so searches and owner trees look at the common built-in kinds and the custom ones. */
export function commonKinds(kinds: readonly Kind[]): { readonly searched: Kind[]; readonly skipped: Kind[] } {
  const builtIn = commonIds.flatMap((id) => kinds.filter((kind) => kind.id === id));
  const custom = kinds.filter(({ custom, group }) => custom && !group.endsWith('metrics.k8s.io'));
  return { searched: [...builtIn, ...custom.slice(0, customKindsMax)], skipped: custom.slice(customKindsMax) };
}

export function unknownKind(id: string, when: string): ProblemError {
  return new ProblemError({ reason: 'not-found', message: `The cluster has no resource "${id}"${when}.` });
}

export async function printerOf(kind: Kind, definition?: CustomResourceDefinition): Promise<RowPrinter> {
  // The printers come with all of the API server's rules, which a dashboard that nobody opens should not load.
  const { columnsOf } = await import('./upstream-columns.ts');
  return new RowPrinter(kind, columnsOf(kind, definition));
}
