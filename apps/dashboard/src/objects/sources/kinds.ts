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
      const builtIn = ResourceTable.builtIn().find(group, version, resource);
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

export function unknownKind(id: string, when: string): ProblemError {
  return new ProblemError({ reason: 'not-found', message: `The cluster has no resource "${id}"${when}.` });
}

export async function printerOf(kind: Kind, definition?: CustomResourceDefinition): Promise<RowPrinter> {
  // The printers come with all of the API server's rules, which a dashboard that nobody opens should not load.
  const { columnsOf } = await import('./upstream-columns.ts');
  return new RowPrinter(kind, columnsOf(kind, definition));
}
