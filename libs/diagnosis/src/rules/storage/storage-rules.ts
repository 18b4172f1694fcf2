import {
  DeviceClass,
  PersistentVolume,
  PersistentVolumeClaim,
  Quantity,
  ResourceClaim,
  VolumeAttachment,
} from '@orrery/api/objects';
import { missingObject } from '../../engine/causes.ts';
import { type DescribedRule, type Finding, healthy, problem, progressing, ruleFor } from '../../engine/rule.ts';
import { conditionOf, lastEvent } from '../../engine/status.ts';
import { idText, objectId } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { graceMs, problemAfter } from '../relations/grace-period.ts';
import { reportedText } from '../relations/reported-text.ts';
import { pendingClaim } from './pending-claim.ts';

export const storageRules: readonly DescribedRule[] = [
  ruleFor(
    PersistentVolumeClaim,
    {
      problems: [
        'a missing class or data source',
        'no matching PersistentVolume',
        'a failing or silent provisioner',
        'a lost volume',
        'a failed resize',
      ],
      notes: ['`WaitForFirstConsumer`', 'a resize in progress'],
    },
    checkClaim,
  ),
  ruleFor(
    PersistentVolume,
    { problems: ['failed reclaiming or deletion'], notes: ['retained data of a deleted PVC'] },
    checkVolume,
  ),
  ruleFor(VolumeAttachment, { problems: ['failed attaching or detaching'] }, checkAttachment),
  ruleFor(ResourceClaim, { problems: ['a missing DeviceClass'] }, checkResourceClaim),
];

function checkClaim(claim: PersistentVolumeClaim, view: ClusterView): Finding | undefined {
  if (claim.metadata.deletionTimestamp) return undefined;
  const volume = objectId(PersistentVolume, '', claim.spec.volumeName ?? '');
  if (claim.status?.phase === 'Bound')
    return resizing(claim, view) ?? healthy('Bound', `is bound to ${idText(volume)}`);
  if (claim.status?.phase !== 'Lost') return pendingClaim(claim, view);
  const misbound = view.find(volume) && { object: volume, reason: 'ClaimMisbound', text: 'is bound to another PVC' };
  const cause = misbound ?? (volume.name ? missingObject(view, volume) : undefined);
  return problem('ClaimLost', 'has lost its volume', { cause, isSymptom: true });
}

function resizing(claim: PersistentVolumeClaim, view: ClusterView): Finding | undefined {
  const fields = ['spec.resources.requests.storage'];
  const error = claim.status.conditions?.find(({ type, status }) => type.endsWith('Error') && status === 'True');
  if (error)
    return problem(error.type, reportedText('cannot be modified', { reason: error.type, message: error.message }), {
      fields,
    });
  const wanted = claim.spec.resources?.requests?.storage;
  const size = claim.status.capacity?.storage;
  if (!wanted || !size || Quantity.parse(wanted).compare(Quantity.parse(size)) <= 0) return undefined;
  const change = `from ${size} to ${wanted}`;
  if (conditionOf(claim, 'FileSystemResizePending')?.status === 'True') {
    return progressing('FileSystemResizePending', `grows ${change} once a pod mounts it`, { fields });
  }
  const event = lastEvent(view, claim, 'VolumeResizeFailed', 'VolumeResizeSuccessful');
  if (event?.isWarning) return problem(event.reason, `cannot grow ${change}: ${event.message}`, { fields });
  return progressing('Resizing', `waits for its driver to expand it ${change}`, { fields });
}

function checkVolume(volume: PersistentVolume, view: ClusterView): Finding | undefined {
  const { spec, status } = volume;
  const claim = `PVC ${spec.claimRef?.namespace}/${spec.claimRef?.name}`;
  if (status?.phase === 'Failed') return problem('VolumeFailed', reportedText('could not be reclaimed', status));
  if (status?.phase === 'Bound') return healthy('Bound', `is bound to ${claim}`);
  if (status?.phase === 'Available')
    return healthy('Available', spec.claimRef ? `is reserved for ${claim}` : 'is available');
  if (status?.phase !== 'Released') return undefined;
  if (spec.persistentVolumeReclaimPolicy === 'Retain') {
    return healthy(
      'Released',
      `is Released: it retains the data of the deleted ${claim}, and cannot be bound until spec.claimRef is removed`,
    );
  }
  const event = lastEvent(view, volume, 'VolumeFailedDelete');
  const finding = problemAfter(view, status.lastPhaseTransitionTime, event ? 0 : graceMs.operation);
  return finding('Released', reportedText('is Released, and its provisioner has not deleted it', event ?? {}));
}

function checkAttachment({ spec, status }: VolumeAttachment): Finding | undefined {
  if (status?.detachError)
    return problem('DetachError', reportedText(`cannot detach from Node ${spec.nodeName}`, status.detachError));
  if (status?.attached || !status?.attachError) return undefined;
  return problem('AttachError', reportedText(`cannot attach to Node ${spec.nodeName}`, status.attachError));
}

function checkResourceClaim({ spec, status }: ResourceClaim, view: ClusterView): Finding | undefined {
  if (status?.allocation) return healthy('Allocated', 'is allocated');
  const cause = (spec.devices?.requests ?? [])
    .map(({ exactly }) => exactly && missingObject(view, objectId(DeviceClass, '', exactly.deviceClassName)))
    .find(Boolean);
  return cause && problem('Unallocated', 'cannot be allocated', { cause, fields: ['spec.devices.requests'] });
}
