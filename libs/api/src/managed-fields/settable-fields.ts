import type { ResourceInfo } from '../resource/resource-table.ts';
import { FieldSet } from './field-set.ts';
import { fieldPath } from './path-element.ts';

/** Drops from a set the fields that a write cannot change, so that nobody comes to own them by trying. */
export type SettableFields = (set: FieldSet) => FieldSet;

/** What writes of a resource, or of one of its subresources (`''`: the object itself), can set. */
export function settableFields(info: ResourceInfo, subresource: string): SettableFields {
  const key = `${info.storage.group}/${info.resource}/${subresource}`;
  const special = specialFields[key];
  if (special !== undefined) return special;
  if (subresource === 'status') return info.custom === undefined ? without('spec') : onlyStatus;
  const hasStatus = info.subresources.some(({ name }) => name === 'status');
  return hasStatus ? without('status') : everything;
}

const everything: SettableFields = (set) => set;

const specialFields: Readonly<Record<string, SettableFields>> = {
  '/pods/status': without('spec', 'metadata.deletionTimestamp', 'metadata.ownerReferences'),
  '/pods/ephemeralcontainers': everything,
  '/pods/resize': everything,
  'admissionregistration.k8s.io/validatingadmissionpolicies/status': without('spec', 'metadata'),
  'apps/deployments/status': without('spec', 'metadata.labels'),
  'apiextensions.k8s.io/customresourcedefinitions/status': without('spec', 'metadata'),
  'certificates.k8s.io/certificatesigningrequests/': without('status'),
  'certificates.k8s.io/certificatesigningrequests/status': without('spec', 'status.conditions'),
  'certificates.k8s.io/certificatesigningrequests/approval': without('spec', 'status.certificate'),
};

function without(...paths: readonly string[]): SettableFields {
  const reset = FieldSet.of(...paths.map((path) => fieldPath(...path.split('.'))));
  return (set) => set.recursiveDifference(reset);
}

function onlyStatus(set: FieldSet): FieldSet {
  return set.difference(without('status')(set));
}
