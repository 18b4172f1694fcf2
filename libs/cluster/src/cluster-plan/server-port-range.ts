import type { PortRange } from '@orrery/service';
import { UsageError } from '../cluster-plan/usage-error.ts';

/** Two each for DNS and the metrics API, and four for Ingress. */
const portsMin = 8;
/** The ports of the launcher, NATS routes and load balancer addresses. */
const reserved: PortRange = { first: 6451, last: 6453 };

/** Of the field `serverPorts`; `undefined`: the kernel chooses them. Throws `UsageError`. */
export function serverPortRange(value = 'random', label = '--server-ports'): PortRange | undefined {
  if (value === 'random') return undefined;
  const [first = 0, last = 0] = /^(\d{4,5})-(\d{4,5})$/.exec(value)?.slice(1).map(Number) ?? [];
  if (first < 1024 || last > 65_535 || last - first + 1 < portsMin)
    throw new UsageError(
      `${label} must be random, or at least ${portsMin} ports above 1023, such as 6460-6499, not "${value}"`,
    );
  if (first <= reserved.last && last >= reserved.first)
    throw new UsageError(`${label} must not include ${reserved.first} to ${reserved.last}, which every server uses`);
  return { first, last };
}
