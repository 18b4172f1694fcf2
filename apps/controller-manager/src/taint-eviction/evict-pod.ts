import { keyOf, Pod } from '@orrery/api/objects';
import { conditionOf, type ReconcileContext, withCondition } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';

/** Deletes a pod, after a condition that lets its owner tell the eviction from a failure of the pod's own. */
export async function evictPod(
  pod: Pod,
  why: { readonly reason: string; readonly message: string },
  now: Milliseconds,
  { api }: ReconcileContext,
): Promise<void> {
  const { uid, generation } = pod.metadata;
  const condition = { type: 'DisruptionTarget', status: 'True', observedGeneration: generation, ...why };
  if (conditionOf(pod.status.conditions, condition.type)?.reason !== condition.reason) {
    const conditions = withCondition(pod.status.conditions, condition, now);
    const body = { metadata: { uid }, status: { conditions } };
    await api.patch(Pod, keyOf(pod), { type: 'strategic', body }, { subresource: 'status' });
  }
  await api.delete(Pod, keyOf(pod), { preconditions: { uid } });
}
