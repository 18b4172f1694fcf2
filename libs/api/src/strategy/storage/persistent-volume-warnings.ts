import type { PersistentVolume, PersistentVolumeSpec } from '../../generated/kinds.ts';
import { nodeSelectorTermWarnings } from '../pod/node-label-warnings.ts';
import { betaStorageClassAnnotation, deprecatedClassText } from './claim-warnings.ts';

export const mountOptionsAnnotation = 'volume.beta.kubernetes.io/mount-options';

const deprecatedSources: Partial<Record<keyof PersistentVolumeSpec, string>> = {
  photonPersistentDisk: 'deprecated in v1.11, non-functional in v1.16+',
  scaleIO: 'deprecated in v1.16, non-functional in v1.22+',
  storageos: 'deprecated in v1.22, non-functional in v1.25+',
  glusterfs: 'deprecated in v1.25, non-functional in v1.26+',
  cephfs: 'deprecated in v1.28, non-functional in v1.31+',
  rbd: 'deprecated in v1.28, non-functional in v1.31+',
};

export function warningsOfPersistentVolume({ metadata, spec }: PersistentVolume): string[] {
  const warnings: string[] = [];
  const annotations = metadata.annotations ?? {};
  if (annotations[betaStorageClassAnnotation] !== undefined) {
    warnings.push(`metadata.annotations[${betaStorageClassAnnotation}]: ${deprecatedClassText}`);
  }

  if (annotations[mountOptionsAnnotation] !== undefined) {
    const text = 'deprecated since v1.31; use "mountOptions" attribute instead';
    warnings.push(`metadata.annotations[${mountOptionsAnnotation}]: ${text}`);
  }
  if (spec.persistentVolumeReclaimPolicy === 'Recycle') {
    const text =
      'The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.';
    warnings.push(`spec.persistentVolumeReclaimPolicy: ${text}`);
  }
  for (const [i, term] of (spec.nodeAffinity?.required?.nodeSelectorTerms ?? []).entries())
    warnings.push(...nodeSelectorTermWarnings(term, `spec.nodeAffinity.required.nodeSelectorTerms[${i}]`));
  for (const [source, text] of Object.entries(deprecatedSources)) {
    // Upstream's warning spells this one field otherwise.
    const name = source === 'storageos' ? 'storageOS' : source;
    if (spec[source as keyof PersistentVolumeSpec]) warnings.push(`spec.${name}: ${text}`);
  }
  return warnings;
}
