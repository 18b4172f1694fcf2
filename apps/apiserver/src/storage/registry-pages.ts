import { REGISTRY_PREFIX } from '@orrery/registry-log';
import type { KeyValueStore, StoredValue } from './key-value-store.ts';

const pageSize = 500;

/** All objects at one revision, a page at a time. */
export async function* registryPages(store: KeyValueStore, revision: number): AsyncIterable<readonly StoredValue[]> {
  for (let from = REGISTRY_PREFIX, more = true; more;) {
    const page = await store.page({ prefix: REGISTRY_PREFIX, from, limit: pageSize, revision });
    yield page.items;
    from = `${page.items.at(-1)?.key}\0`;
    more = page.more;
  }
}
