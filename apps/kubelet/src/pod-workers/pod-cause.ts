import type { Pod } from '@orrery/api/objects';
import { type ApiClient, revisionOf, withCause } from '@orrery/client';

/** The client for what the kubelet writes after it has seen this version of a pod. */
export function actingOn(api: ApiClient, pod: Pod): ApiClient {
  const subject = revisionOf(pod);
  return withCause(api, { controller: 'kubelet', triggers: subject === 0 ? [] : [subject], subject });
}
