import { Fault } from '@orrery/proto/chaos';
import type { Milliseconds } from '@orrery/runtime';
import type { ChaosCluster, ServiceInstance } from '../cluster/chaos-cluster.ts';
import { leaderOf, tryOrder } from '../cluster/instance-orders.ts';
import { ChaosError } from '../description/chaos-error.ts';
import { failing, ok, type Question, violated } from './question.ts';

/** An instance counts its writes for so long after each question. */
const countingTime: Milliseconds = 300_000;

/** Each instance counts its writes that the API has taken. One that has written since the last question has to have held the Lease around then. */
export function leaderQuestion(
  cluster: ChaosCluster,
  service: string,
  instances: readonly ServiceInstance[],
  id: string,
): Question {
  if (instances.length < 2) throw new ChaosError(`a leader probe needs two instances of ${service}`);
  const value = Fault.fromPartial({
    id,
    kind: 'count-writes',
    text: 'a probe counts writes',
    rate: 1,
    durationMs: countingTime,
  });
  const counts = new Map<ServiceInstance, number>();
  let holders: readonly string[] = [];
  return {
    claim: `only the leader of ${service} acts`,
    ask: async () => {
      const responses = await Promise.all(instances.map((one) => tryOrder(cluster, one, { $case: 'begin', value })));
      const holder = await leaderOf(cluster, service);
      // Three: the Lease is read a moment after the counts, and may have changed hands in that moment.
      holders = [...holders, holder].slice(-3);
      const intruders = instances.filter((one, index) => {
        const before = counts.get(one) ?? 0;
        const count = responses[index]?.faults[0]?.strikes ?? before;
        counts.set(one, count);
        return count > before && !holders.includes(one.instance);
      });
      const units = intruders.map(({ unit }) => unit).join(', ');
      if (intruders.length > 0) return violated(`${units} wrote while the Lease was held by ${holder || 'nobody'}`);
      return holder === '' ? failing('nobody holds the Lease') : ok(`${holder} leads`);
    },
  };
}
