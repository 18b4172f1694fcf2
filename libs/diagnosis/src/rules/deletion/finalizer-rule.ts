import {
  type ApiObject,
  type CustomResourceDefinition,
  finalizeErrorOf,
  type PersistentVolume,
  PersistentVolumeClaim,
} from '@orrery/api/objects';
import { type DescribedRule, problem, progressing } from '../../engine/rule.ts';
import { eventEvidence } from '../../engine/status.ts';
import { idKey, idOf, idText } from '../../model/object-id.ts';
import { listText } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { idOfRef } from '../../view/resource-kinds.ts';
import { claimUsers } from '../relations/claim-users.ts';
import { absentService, graceMs, problemAfter } from '../relations/grace-period.ts';

const fields = ['metadata.finalizers'];
const symptom = 'cannot be deleted';
const ofControllerManager =
  /^(orphan|foregroundDeletion|kubernetes\.io\/pvc?-protection|batch\.kubernetes\.io\/job-tracking)$/;

/** For an object of any kind that finalizers keep from being deleted. */
export const finalizerRule: DescribedRule = {
  finds: { problems: ['a finalizer that holds its deletion'] },
  check(object, view) {
    const { deletionTimestamp, finalizers } = object.metadata;
    if (!deletionTimestamp || !finalizers?.length) return undefined;
    const stopped =
      finalizers.some((name) => ofControllerManager.test(name)) &&
      absentService(view, 'controller-manager', deletionTimestamp);
    if (stopped) return problem('Terminating', symptom, { cause: stopped });
    const finding = problemAfter(view, deletionTimestamp, graceMs.controller);
    for (const finalizer of finalizers) {
      const { relation, objects } = awaitedBy(finalizer, object, view) ?? {};
      if (!objects?.length) continue;
      const staying = objects.filter(({ metadata }) => !metadata.deletionTimestamp);
      const names = (staying.length > 0 ? staying : objects).map((one) =>
        idText(idOf(one), object.metadata.namespace ?? ''),
      );
      const text = `${symptom} while it ${relation} ${listText(names)} (finalizer ${finalizer})`;
      return staying.length > 0
        ? finding('InUse', text)
        : progressing('Terminating', text, { dependsOn: objects.map(idOf), symptom });
    }
    const rejection = view.memo(rejectedUpdates).get(idKey(idOf(object)));
    if (rejection && view.nowMs - rejection.last.timeMs <= view.ageMs(deletionTimestamp)) {
      const text = `is held by ${listText(finalizers)}, and an update by ${rejection.user} was rejected: ${rejection.message}`;
      return finding('FinalizerUpdateRejected', text, { fields });
    }
    const failure = finalizeErrorOf(object.metadata);
    if (failure) {
      const text = `is held by the finalizer ${failure.finalizer}, whose operator last failed with: ${failure.error}`;
      return finding('FinalizerFailing', text, { fields });
    }
    const denied = deniedToFinalizer(object, view);
    if (denied) {
      const text = `is held by ${listText(finalizers)}, and the last rejected request of ${denied.user} got: ${denied.message}`;
      return finding('FinalizerFailing', text, { fields });
    }
    // The Job controller removes its finalizer only once the pod has stopped, so that one is not what holds the pod.
    if (object.kind === 'Pod' && finalizers.every((name) => ofControllerManager.test(name))) return undefined;
    const warning = view
      .events(object)
      .find(({ isWarning, timeMs }) => isWarning && view.nowMs - timeMs <= view.ageMs(deletionTimestamp));
    const text = `is held by the ${finalizers.length > 1 ? 'finalizers' : 'finalizer'} ${listText(finalizers)}, which no controller has removed since its deletion`;
    return finding('FinalizerPending', text, { fields, evidence: eventEvidence(warning) });
  },
};

/** Removing a finalizer is an update, which admission or RBAC may reject. */
function rejectedUpdates(view: ClusterView) {
  const updates = (view.observations.rejections ?? []).filter(
    ({ verb, subresource }) => subresource === '' && (verb === 'update' || verb === 'patch'),
  );
  return new Map(updates.map((rejection) => [idKey(idOfRef(view, rejection)), rejection]));
}

/** The last rejection in the object's namespace, since its deletion, of a client that has set one of its finalizers. A client's default field manager is the first word of its user agent. */
function deniedToFinalizer({ metadata }: ApiObject, view: ClusterView) {
  const managers = (metadata.managedFields ?? [])
    .filter(({ fieldsV1 }) => Object(fieldsV1)['f:metadata']?.['f:finalizers'])
    .map(({ manager }) => manager);
  return view.observations.rejections?.findLast(
    ({ namespace, resource, userAgent, last }) =>
      namespace === (metadata.namespace ?? '') &&
      resource !== 'events' &&
      !userAgent.startsWith('kube') &&
      managers.includes(userAgent.split('/')[0]) &&
      view.nowMs - last.timeMs <= view.ageMs(metadata.deletionTimestamp),
  );
}

/** What a built-in finalizer waits for. */
function awaitedBy(
  finalizer: string,
  object: ApiObject,
  view: ClusterView,
): { relation: string; objects: readonly ApiObject[] } | undefined {
  switch (finalizer) {
    case 'kubernetes.io/pvc-protection':
      return { relation: 'is used by', objects: claimUsers(view, object).filter(({ spec }) => spec.nodeName) };
    case 'kubernetes.io/pv-protection': {
      const { namespace, name = '' } = (object as PersistentVolume).spec.claimRef ?? {};
      const claim = view.get(PersistentVolumeClaim, namespace, name);
      return claim?.spec.volumeName === object.metadata.name && claim
        ? { relation: 'is bound to', objects: [claim] }
        : undefined;
    }
    case 'foregroundDeletion': {
      const blocks = ({ metadata }: ApiObject) =>
        metadata.ownerReferences?.some(
          ({ uid, blockOwnerDeletion }) => blockOwnerDeletion && uid === object.metadata.uid,
        );
      return { relation: 'owns', objects: view.dependents(object).filter(blocks) };
    }
    case 'customresourcecleanup.apiextensions.k8s.io': {
      const { group, names } = (object as CustomResourceDefinition).spec;
      return { relation: 'defines', objects: view.list({ group, kind: names.kind }) };
    }
    default:
      return undefined;
  }
}
