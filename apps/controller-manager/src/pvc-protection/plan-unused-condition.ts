import { claimOfVolume, type PersistentVolumeClaim, type Pod } from '@orrery/api/objects';
import { isControlledBy } from '@orrery/client';
import { conditionOf, isPodTerminal, withCondition } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';

const type = 'Unused';
const used = { type, status: 'False', reason: 'PodUsingPVC', message: 'A pod is currently referencing this PVC' };
const unused = {
  type,
  status: 'True',
  reason: 'NoPodsUsingPVC',
  message: 'No pods are currently referencing this PVC',
};

/** The claim's new conditions, or `undefined` where they stay. Unlike for deletion, a pending pod counts and a finished one does not. */
export function planUnusedCondition(
  claim: PersistentVolumeClaim,
  pods: readonly Pod[],
  now: Milliseconds,
): PersistentVolumeClaim['status']['conditions'] {
  if (claim.metadata.deletionTimestamp !== undefined) return undefined;
  const { conditions } = claim.status;
  const wanted = pods.some((pod) => !isPodTerminal(pod) && references(pod, claim)) ? used : unused;
  return conditionOf(conditions, type)?.status === wanted.status ? undefined : withCondition(conditions, wanted, now);
}

function references(pod: Pod, claim: PersistentVolumeClaim): boolean {
  return (pod.spec.volumes ?? []).some(
    (volume) =>
      claimOfVolume(pod, volume)?.name === claim.metadata.name && (!volume.ephemeral || isControlledBy(claim, pod)),
  );
}
