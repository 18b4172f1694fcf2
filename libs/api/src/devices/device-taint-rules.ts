import type { DeviceTaintRule } from '../generated/kinds.ts';

/** The taints that `rules` put on a device. A rule without a selector selects nothing; one with an empty selector, or with `all`, every device. */
export function taintsByRules(
  rules: readonly DeviceTaintRule[],
  id: { readonly driver: string; readonly pool: string; readonly device: string },
): DeviceTaintRule['spec']['taint'][] {
  return rules.flatMap(({ metadata, spec: { deviceSelector, taint } }) => {
    const selects =
      deviceSelector &&
      (['driver', 'pool', 'device'] as const).every((part) => (deviceSelector[part] ?? id[part]) === id[part]);
    return selects ? [{ ...taint, timeAdded: taint.timeAdded ?? metadata.creationTimestamp }] : [];
  });
}
