import { type ResourceInfo, releaseOf, type Status } from '@orrery/api';
import type { ChangeResult } from './object-store.ts';

/** The response to a deletion, binding or eviction. Its resourceVersion lets a client wait until its informer has seen the write. */
export function successStatus(info: ResourceInfo, result?: ChangeResult): Status {
  const revision = result?.deletionRevision ?? result?.object.revision;
  const isShown = revision !== undefined && releaseOf(info).has('successStatusHasResourceVersion');
  const metadata = isShown ? { resourceVersion: String(revision) } : {};
  return { kind: 'Status', apiVersion: 'v1', metadata, status: 'Success' };
}
