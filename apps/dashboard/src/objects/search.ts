import type { OwnerSource } from './owners/find-owners.ts';
import { outcomeOf } from './problem.ts';
import type { SearchResult } from './protocol.ts';
import { commonKinds } from './sources/kinds.ts';

const matchesMax = 8;

/** Searches the common kinds and the custom ones. The result gives the matches as they are at each call. */
export async function searchKinds(
  { search, namespace }: { search: string; namespace: string },
  source: Pick<OwnerSource, 'kinds' | 'rows'>,
) {
  const { searched, skipped } = commonKinds(await source.kinds());
  const kinds = searched.filter(({ namespaced }) => namespaced || namespace === '');
  const found = await Promise.all(kinds.map(({ id }) => outcomeOf(() => source.rows(id, namespace))));
  const stores = found.map((outcome) => (outcome.problem ? undefined : outcome.value));
  return (): SearchResult => ({
    loading: stores.some((store) => store?.loading),
    unreadable: [...kinds.filter((_, index) => !stores[index] || stores[index].problem), ...skipped].map(
      ({ id }) => id,
    ),
    kinds: stores.flatMap((store) => {
      const rows = store?.matching(search) ?? [];
      const matches = rows
        .slice(0, matchesMax)
        .map(({ namespace, name, tone, status }) => ({ namespace, name, tone, status }));
      return store && rows.length > 0 ? { kind: store.printer.kind, count: rows.length, matches } : [];
    }),
  });
}
