import type { EndpointSlice, ResourceInfo } from '@orrery/api';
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
  for (const { metadata, endpoints } of cache.list<EndpointSlice>(info).filter(isServerSlice)) {
    if (metadata.name === 'kubernetes' || live.includes(endpoints?.[0]?.addresses[0] ?? '')) continue;
    await writer.delete(info, metadata.namespace ?? '', metadata.name);
  }
}
