import type { Node } from '../generated/kinds.ts';

export function defaultNode({ spec, status }: Node): void {
  // `podCIDR` is the first of `podCIDRs`, and decides where they differ.
  const first = spec.podCIDRs?.[0];
  if (spec.podCIDR && spec.podCIDR !== first) spec.podCIDRs = [spec.podCIDR];
  else if (first) spec.podCIDR = first;
  if (!status.allocatable && status.capacity) status.allocatable = { ...status.capacity };
}
