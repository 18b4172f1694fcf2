import { ConfigMap, Pod } from '@orrery/api/objects';
import { isTerminating } from '@orrery/client';
import { isPodTerminal } from '@orrery/controller';
import { changeOf, nameOf } from '../cluster-model/stored-objects.ts';
import { counterKey } from '../cluster-steps/user-actions.ts';
import { type Invariant, isBy, type Observed } from './invariant.ts';

/** The garbage collector deletes an object only if each owner is gone or terminating. */
export function ownersKeepDependents({ objects }: Observed): Invariant {
  return (change) => {
    const { previous, object, type } = change;
    const isDeletion =
      previous !== undefined && !isTerminating(previous) && (type === 'DELETED' || isTerminating(object));
    if (!isDeletion || !isBy('generic-garbage-collector', change)) return undefined;
    const owner = (previous.metadata.ownerReferences ?? [])
      .flatMap(({ uid }) => objects.byUid.get(uid) ?? [])
      .find((one) => !isTerminating(one));
    return owner && `${nameOf(object)} was collected, and its owner ${nameOf(owner)} exists`;
  };
}

/** A pod stays on its node, and in its terminal phase. */
export function podsMoveForward(): Invariant {
  return (change) => {
    const { previous, object: pod } = changeOf(Pod, change) ?? {};
    if (previous === undefined || pod === undefined) return undefined;
    if (previous.spec.nodeName && previous.spec.nodeName !== pod.spec.nodeName)
      return `${nameOf(pod)} moved from ${previous.spec.nodeName} to ${pod.spec.nodeName}`;
    const isRevived = isPodTerminal(previous) && !isPodTerminal(pod);
    return isRevived ? `${nameOf(pod)} went from ${previous.status.phase} to ${pod.status.phase}` : undefined;
  };
}

/** Each update of the counter builds on the one before it. */
export function noLostUpdate(): Invariant {
  return (change) => {
    const { previous, object } = changeOf(ConfigMap, change) ?? {};
    if (previous?.metadata.name !== counterKey.name || previous.metadata.namespace !== counterKey.namespace)
      return undefined;
    const [before, after] = [Number(previous.data?.count), Number(object?.data?.count)];
    return after === before + 1 ? undefined : `an increment took the counter from ${before} to ${after}`;
  };
}
