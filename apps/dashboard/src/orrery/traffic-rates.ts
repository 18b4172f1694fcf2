import { tokenName } from '@orrery/bus';
import type { statusv1 } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';
import type { Flow } from './picture.ts';

/** Long enough to contain a renewal of a node's Lease. */
const windowMs: Milliseconds = 10_000;

interface Sample {
  readonly at: Milliseconds;
  readonly traffic: statusv1.Traffic;
}

/** Turns the counters of one run of an instance into rates. */
export class TrafficRates {
  /** Oldest first. */
  private readonly samples: Sample[] = [];

  add(at: Milliseconds, traffic: statusv1.Traffic): void {
    this.samples.push({ at, traffic });
    while ((this.samples[1]?.at ?? at) <= at - windowMs) this.samples.shift();
  }

  /** Status requests, such as the dashboard's own, are left out. */
  flowsOf(body: string): Flow[] {
    const [first, last] = [this.samples[0], this.samples.at(-1)];
    if (!first || !last || last.at <= first.at) return [];
    const rateOf = (count: number): number => (count * 1000) / (last.at - first.at);
    const before = new Map(first.traffic.sent.map(({ subject, count }) => [subject, count]));
    const sent = last.traffic.sent.flatMap(({ subject, count }): Flow[] => {
      const receiver = receiverOf(subject);
      return receiver ? [{ from: body, ...receiver, perSecond: rateOf(count - (before.get(subject) ?? 0)) }] : [];
    });
    const perSecond = rateOf(last.traffic.consumed - first.traffic.consumed);
    const consumed: Flow = { from: 'storage', to: body, kind: 'log', perSecond };
    return [...sent, consumed].filter((flow) => flow.perSecond > 0);
  }
}

function receiverOf(subject: string): Pick<Flow, 'to' | 'kind'> | undefined {
  const [topic, member] = subject.split('.');
  const storage = member === undefined ? 'storage' : `instance/${tokenName(member)}`;
  if (topic === 'raft') return { to: storage, kind: 'raft' };
  if (topic === 'kv') return { to: storage, kind: 'request' };
  // Only the controller manager, with a user for each controller, has more subjects than are counted one by one.
  return topic === 'api' || topic === '' ? { to: 'api', kind: 'request' } : undefined;
}
