import { keyOf, Pod } from '@orrery/api/objects';
import { isPodActive, isPodReady } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { failing, ok, type Question } from './question.ts';

/** What a replacement may take before it counts as late. */
export const replacementTime: Milliseconds = 3_000;

/** Deletes a pod whenever all are ready, which keeps its controller, the scheduler and a node at work. */
export function replacementQuestion({ api, host }: ChaosCluster, namespace: string, labelSelector: string): Question {
  let deleted = { at: Number.NEGATIVE_INFINITY, wanted: 1 };
  return {
    claim: `a deleted pod with ${labelSelector} is replaced`,
    ask: async () => {
      const pods = (await api.list(Pod, { namespace, labelSelector })).items.filter(isPodActive);
      const [first] = pods;
      if (first && pods.length >= deleted.wanted && pods.every(isPodReady)) {
        deleted = { at: host.clock.monotonic(), wanted: pods.length };
        await api.delete(Pod, keyOf(first));
      }
      if (host.clock.monotonic() - deleted.at <= replacementTime) return ok();
      if (pods.length < deleted.wanted) return failing('no pod is created');
      return failing(pods.every(({ spec }) => spec.nodeName) ? 'the pod is not ready' : 'the pod is not scheduled');
    },
  };
}
