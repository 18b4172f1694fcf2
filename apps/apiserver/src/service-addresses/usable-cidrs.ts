import { type Cidr, parseCidr, type ServiceCIDR } from '@orrery/api';
import type { ObjectCache } from '../cache/object-cache.ts';

/** The CIDRs to allocate from, the configured ones first. A terminating or unready ServiceCIDR is left out, so that it can be emptied. */
export function usableCidrs(cache: ObjectCache, configured: readonly Cidr[]): Cidr[] {
  const all = cache
    .resource('networking.k8s.io', 'servicecidrs')
    .range('')
    .map(({ object }) => object as ServiceCIDR);
  // The Service `kubernetes` is created before the ServiceCIDR of that name.
  const withdrawn = all.find((one) => one.metadata.name === 'kubernetes' && !isReady(one))?.spec.cidrs ?? [];
  const texts = [
    ...configured.map(({ text }) => text).filter((text) => !withdrawn.includes(text)),
    ...all.filter(isReady).flatMap(({ spec }) => spec.cidrs ?? []),
  ];
  return [...new Set(texts)].map(parseCidr);
}

function isReady({ metadata, status }: ServiceCIDR): boolean {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready')?.status ?? 'True';
  return metadata.deletionTimestamp === undefined && ready === 'True';
}
