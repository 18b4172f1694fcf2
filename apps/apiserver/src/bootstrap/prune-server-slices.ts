import { type EndpointSlice, isNotFound, type ResourceInfo } from '@orrery/api';
import { isServerSlice } from '@orrery/service';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { SystemWriter } from '../registry/system-writer.ts';

/** Deletes the slices of built-in services on all servers but the `live` ones. An instance that still runs, or comes back, creates its own again. */
export async function pruneServerSlices(
  info: ResourceInfo,
  writer: SystemWriter,
  cache: ObjectCache,
  live: readonly string[],
): Promise<void> {
  const all = cache.resource('discovery.k8s.io', 'endpointslices').range('/registry/discovery.k8s.io/endpointslices/');
  for (const { metadata, endpoints } of all.map(({ object }) => object as EndpointSlice).filter(isServerSlice)) {
    if (metadata.name === 'kubernetes' || live.includes(endpoints?.[0]?.addresses[0] ?? '')) continue;
    await writer.delete(info, metadata.namespace ?? '', metadata.name).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  }
}
