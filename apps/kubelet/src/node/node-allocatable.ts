import { addAmounts, excessOf, formatAmounts, onlyNamed, parseAmounts, withoutZeros } from '@orrery/api/objects';
import { levelAmount, signals } from '../configuration/eviction-policy.ts';
import type { NodePolicy } from '../configuration/node-policy.ts';

/** What pods may request: the capacity without reservations, hard eviction thresholds, and the memory that is set aside as huge pages. */
export function nodeAllocatable(
  capacity: Readonly<Record<string, string>>,
  policy: NodePolicy,
): Record<string, string> {
  const whole = parseAmounts(capacity);
  const kept = [onlyNamed(policy.reserved, whole.keys())];
  for (const { signal, level, graceMs } of policy.eviction.thresholds) {
    if (graceMs > 0 || (signal !== 'memory.available' && signal !== 'nodefs.available')) continue;
    const { resource } = signals[signal];
    kept.push(new Map([[resource, levelAmount(level, whole.get(resource)?.toNumber() ?? 0)]]));
  }
  for (const [name, amount] of whole) if (name.startsWith('hugepages-')) kept.push(new Map([['memory', amount]]));
  const all = withoutZeros(kept.reduce(addAmounts));
  return { ...capacity, ...formatAmounts(excessOf(onlyNamed(whole, all.keys()), all)) };
}
