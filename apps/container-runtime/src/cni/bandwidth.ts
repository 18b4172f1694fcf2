import { Quantity } from '@orrery/api/objects';
import { CriError } from '@orrery/cri';

/** Bits: the largest packet that a virtual device hands over has to fit. */
const burstMin = 512_000;

/** What CNI's `bandwidth` capability is told, in bits, of a pod with these annotations; `undefined` where it has no limit. */
export function bandwidthOf(annotations: Readonly<Record<string, string>>): Record<string, number> | undefined {
  const limits: Record<string, number> = {};
  for (const way of ['ingress', 'egress']) {
    const key = `kubernetes.io/${way}-bandwidth`;
    const text = annotations[key];
    if (text === undefined) continue;
    const rate = Quantity.tryParse(text)?.toNumber() ?? 0;
    if (!(rate >= 1e3 && rate <= 1e15))
      throw new CriError('invalidArgument', `${key}: "${text}" is no quantity from 1k to 1P`);
    limits[`${way}Rate`] = rate;
    limits[`${way}Burst`] = Math.min(Math.max(Math.ceil(rate / 10), burstMin), 2 ** 32 - 1);
  }
  return Object.keys(limits).length > 0 ? limits : undefined;
}
