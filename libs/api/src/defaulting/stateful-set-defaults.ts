import type { StatefulSet } from '../generated/kinds.ts';
import { isEnabled } from '../release/current-release.ts';
import { defaultPersistentVolumeClaim } from './persistent-volume-defaults.ts';
import { defaultPodTemplate } from './pod-template-defaults.ts';

export function defaultStatefulSet({ spec }: StatefulSet): void {
  spec.template = defaultPodTemplate(spec.template);
  spec.podManagementPolicy ||= 'OrderedReady';
  spec.updateStrategy ??= {};
  if (!spec.updateStrategy.type) {
    spec.updateStrategy.type = 'RollingUpdate';
    spec.updateStrategy.rollingUpdate ??= {};
  }
  const { type, rollingUpdate } = spec.updateStrategy;
  if (type === 'RollingUpdate' && rollingUpdate) {
    rollingUpdate.partition ??= 0;
    if (isEnabled('MaxUnavailableStatefulSet')) rollingUpdate.maxUnavailable ??= 1;
  }
  const retention = spec.persistentVolumeClaimRetentionPolicy ?? {};
  retention.whenDeleted ||= 'Retain';
  retention.whenScaled ||= 'Retain';
  spec.persistentVolumeClaimRetentionPolicy = retention;
  spec.replicas ??= 1;
  spec.revisionHistoryLimit ??= 10;
  for (const claim of spec.volumeClaimTemplates ?? []) {
    claim.apiVersion = 'v1';
    claim.kind = 'PersistentVolumeClaim';
    defaultPersistentVolumeClaim(claim);
  }
}
