import { defaultRelease } from '../release/kubernetes-release.ts';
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
  const release = info.release ?? defaultRelease;
  const resource = info.custom ? 'custom' : info.resource;
  const isRevised = release.has(
    resource === 'resourceclaims' ? 'claimStatusWritersOwnNoMetadata' : 'statusResetFieldsAreRevised',
  );
  // Upstream listed these fields under a misspelt API group.
  if (resource === 'servicecidrs' && !(subresource === '' ? release.has('ServiceCIDRStatusFieldWiping') : isRevised))
    return everything;
  if (subresource === 'status') {
    const resetsMetadata = [...metadataReset.always, ...metadataReset[isRevised ? 'revised' : 'earlier']].includes(
      resource,
    );
    return resetsMetadata ? without('spec', 'metadata') : without('spec');
  }
  const hasStatus = info.subresources.some(({ name }) => name === 'status');
  return hasStatus ? without('status') : everything;
}

const everything: SettableFields = (set) => set;

/** Resources whose status writers own no metadata. */
const metadataReset = {
  always: [
    'apiservices',
    'devicetaintrules',
    'flowschemas',
    'podgroups',
    'prioritylevelconfigurations',
    'resourcepoolstatusrequests',
    'storageversionmigrations',
    'storageversions',
    'validatingadmissionpolicies',
    'volumeattachments',
  ],
  earlier: ['customresourcedefinitions'],
  revised: ['custom', 'resourceclaims', 'servicecidrs'],
};

const specialFields: Readonly<Record<string, SettableFields>> = {
  '/pods/status': without('spec', 'metadata.deletionTimestamp', 'metadata.ownerReferences'),
  '/pods/ephemeralcontainers': everything,
  '/pods/resize': everything,
  'apps/deployments/status': without('spec', 'metadata.labels'),
  'certificates.k8s.io/certificatesigningrequests/': without('spec', 'status'),
  'certificates.k8s.io/certificatesigningrequests/status': without('spec', 'status.conditions'),
  'certificates.k8s.io/certificatesigningrequests/approval': without('spec', 'status.certificate'),
};

function without(...paths: readonly string[]): SettableFields {
  const reset = FieldSet.of(...paths.map((path) => fieldPath(...path.split('.'))));
  return (set) => set.recursiveDifference(reset);
}
