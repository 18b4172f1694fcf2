import { type Cidr, parseCidr, type ServiceCIDR } from '@orrery/api';
import type { ObjectCache } from '../cache/object-cache.ts';

/** Ranges that users have added by ServiceCIDRs; only those that are ready, so that one can be emptied before it goes. */
export function addedRanges(cache: ObjectCache): Cidr[] {
  const all = [...cache.resource('networking.k8s.io', 'servicecidrs').range('')];
  return all
    .map(({ object }) => object as ServiceCIDR)
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .filter(({ status }) => status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True'))
    .flatMap(({ spec }) => (spec.cidrs ?? []).map(parseCidr));
}
