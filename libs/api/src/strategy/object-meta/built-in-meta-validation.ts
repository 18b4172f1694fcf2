import type { FieldError } from '../../errors/field-error.ts';
import { findingsOfEach } from '../../errors/findings.ts';
import type { ObjectMeta } from '../../generated/kinds.ts';
import type { ResourceInfo } from '../../resource/resource-table.ts';
import { pathSegmentErrors } from '../../selectors/label-format.ts';
import { withoutRatcheted } from '../ratcheting.ts';
import {
  type NameErrors,
  validateGenerateName,
  validateMeta,
  validateMetaUpdate,
  validateStandardFinalizer,
} from './object-meta-validation.ts';

/** In all other groups, a finalizer needs a domain. */
const groupsWithBareFinalizers: ReadonlySet<string> = new Set([
  'admissionregistration.k8s.io',
  'apiextensions.k8s.io',
  'apiregistration.k8s.io',
  'coordination.k8s.io',
  'node.k8s.io',
  'policy',
]);

/** Updates of the other kinds check the format of `generateName` again. */
const kindsNamedOnce: ReadonlySet<string> = new Set(
  `CronJob CSIDriver CustomResourceDefinition DaemonSet Deployment DeviceTaintRule Event HorizontalPodAutoscaler Lease
  LeaseCandidate PodCertificateRequest PodTemplate PriorityClass ReplicaSet ResourceQuota ResourceSlice Service
  ServiceCIDR StatefulSet`.split(/\s+/),
);

export function validateCreatedMeta(info: ResourceInfo, metadata: ObjectMeta, nameErrors: NameErrors): FieldError[] {
  return [...validateMeta(metadata, info.namespaced, nameErrors), ...validateFinalizerDomains(info, metadata)];
}

/** Without `nameErrors` for an update of the status. */
export function validateUpdatedMeta(
  info: ResourceInfo,
  metadata: ObjectMeta,
  old: ObjectMeta,
  nameErrors?: NameErrors,
): FieldError[] {
  const common = (one: ObjectMeta) => validateMeta(one, info.namespaced, pathSegmentErrors);
  const checksName = nameErrors && metadata.generateName !== old.generateName && !kindsNamedOnce.has(info.kind);
  const checksFinalizers = nameErrors || info.kind !== 'CronJob';
  return [
    ...withoutRatcheted(common(metadata), () => common(old)),
    ...validateMetaUpdate(metadata, old),
    ...(checksName ? validateGenerateName(metadata, nameErrors) : []),
    ...(checksFinalizers ? validateFinalizerDomains(info, metadata) : []),
  ];
}

function validateFinalizerDomains({ group, kind }: ResourceInfo, { finalizers = [] }: ObjectMeta): FieldError[] {
  if (groupsWithBareFinalizers.has(group) || (group === '' && kind === 'Event')) return [];
  return findingsOfEach(finalizers, (name, i) => validateStandardFinalizer(name, `metadata.finalizers[${i}]`));
}
