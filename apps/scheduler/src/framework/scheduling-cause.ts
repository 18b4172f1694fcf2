import type { Pod } from '@orrery/api/objects';
import { revisionOf, withCause } from '@orrery/client';

/** The client for what is written on behalf of `pod`. `helpedBy` is the revision that made room for a pod that had to wait. */
export function schedulingFor<Api extends object>(api: Api, pod: Pod, helpedBy = 0): Api {
  const subject = revisionOf(pod);
  const triggers = helpedBy === 0 ? [subject] : [subject, helpedBy];
  return withCause(api, { controller: pod.spec.schedulerName ?? 'default-scheduler', triggers, subject });
}
