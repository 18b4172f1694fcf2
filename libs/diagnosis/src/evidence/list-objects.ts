import { type ApiObject, qualifiedResource } from '@orrery/api/objects';
import { controlGroup } from '@orrery/api/simulation';
import { listAll, type ServedResource } from '@orrery/client';
import { forEachBounded } from '@orrery/runtime';
import { kindKey } from '../model/object-id.ts';
import type { ListedSource, Reading } from './cluster-source.ts';

const concurrencyMax = 8;

/** All stored objects that the client may list. The lists are paged, so the API server does not take them for an informer's. */
export async function listObjects({ api, namespace }: ListedSource): Promise<Omit<Reading, 'nowMs' | 'observations'>> {
  const { resources, stale } = await api.discover();
  const stored = resources.filter(isStored);
  const lists = new Map<string, ApiObject[]>();
  const unreadable: string[] = [];
  await forEachBounded(stored, concurrencyMax, async (served) => {
    await listAll(api, served, { namespace: served.namespaced ? namespace : undefined }).then(
      ({ items }) =>
        lists.set(
          kindKey(served),
          items.map((item) => ({ ...item, kind: served.kind })),
        ),
      () => unreadable.push(qualifiedResource(served)),
    );
  });
  const byKind = new Map(resources.map((served) => [kindKey(served), served]));
  return {
    objects: stored.flatMap((served) => lists.get(kindKey(served)) ?? []),
    unreadable: unreadable.sort(),
    isListed(kind, where) {
      const served = byKind.get(kindKey(kind));
      if (!served) return !stale.some((version) => version.startsWith(`${kind.group}/`));
      return lists.has(kindKey(kind)) && (!namespace || !served.namespaced || where === namespace);
    },
  };
}

/** What cannot be watched is computed for each request, like metrics. Events are served by two groups. */
function isStored({ group, verbs }: ServedResource): boolean {
  return verbs.includes('list') && verbs.includes('watch') && group !== 'events.k8s.io' && group !== controlGroup;
}
