import {
  type FieldError,
  forbiddenField,
  invalidTexts,
  invalidValue,
  notSupported,
  required,
} from '../../errors/field-error.ts';
import type { PersistentVolume, PersistentVolumeSpec } from '../../generated/kinds.ts';
import { semanticEqual } from '../../object/semantic-equal.ts';
import { asSent } from '../../schema/sent-empty.ts';
import { dnsLabelErrors, dnsSubdomainErrors } from '../../selectors/label-format.ts';
import { validateGivenChoice } from '../choice-validation.ts';
import { differenceText } from '../difference-text.ts';
import { validateRequiredFormat } from '../field-validation.ts';
import { internalValue, sortedMap } from '../internal-value/internal-value.ts';
import type { KindRules } from '../kind-rules.ts';
import { immutableText, validateImmutable } from '../object-meta/object-meta-validation.ts';
import { validateNodeSelector } from '../pod/node-selector-validation.ts';
import { validateNoBacksteps } from '../pod/path-validation.ts';
import { ratcheting } from '../ratcheting.ts';
import { validateBasicAmount, validatePositiveAmount } from '../resource-amounts/resource-amounts-validation.ts';
import { validateAccessModes, validateClassName, volumeModes } from './claim-spec-validation.ts';
import { mountOptionsAnnotation, warningsOfPersistentVolume } from './persistent-volume-warnings.ts';
import {
  type SourceValidators,
  validateCsiDriverName,
  validateIscsi,
  validateSources,
  validateStorageOs,
  validateTargetPortal,
  volumeSourceValidators,
} from './volume-source-validators.ts';

const reclaimPolicies = ['Delete', 'Recycle', 'Retain'];
const sourcesWithMountAnnotation = [
  'awsElasticBlockStore',
  'azureDisk',
  'azureFile',
  'cephfs',
  'cinder',
  'gcePersistentDisk',
  'glusterfs',
  'iscsi',
  'nfs',
  'photonPersistentDisk',
  'quobyte',
  'rbd',
  'vsphereVolume',
] as const;

type Csi = NonNullable<PersistentVolumeSpec['csi']>;
type SecretReference = { name?: string; namespace?: string };

export const persistentVolumeRules: KindRules<PersistentVolume> = {
  prepareForCreate: (volume, { now }) => {
    volume.status = { phase: 'Pending', lastPhaseTransitionTime: now };
  },
  prepareForStatusUpdate: ({ status }, { status: old }, { now }) => {
    const isDated = status.lastPhaseTransitionTime !== undefined;
    const isNewDate = isDated && status.lastPhaseTransitionTime !== old.lastPhaseTransitionTime;
    if (status.phase !== old.phase && !isNewDate) status.lastPhaseTransitionTime = now;
    else if (!isDated && old.lastPhaseTransitionTime) status.lastPhaseTransitionTime = old.lastPhaseTransitionTime;
  },
  validate: (volume) => [...validateVolumeSpec(volume.spec, volume.metadata.name), ...validateMountAnnotation(volume)],
  validateUpdate: validateVolumeUpdate,
  validateStatusUpdate: ({ metadata }) => (metadata.resourceVersion ? [] : [required('resourceVersion')]),
  warnings: warningsOfPersistentVolume,
};

function validateVolumeSpec(spec: PersistentVolumeSpec, name: string): FieldError[] {
  const { accessModes = [], persistentVolumeReclaimPolicy: reclaim, nodeAffinity } = spec;
  const findings = [
    ...(accessModes.length > 0 ? [] : [required('spec.accessModes')]),
    ...validateAccessModes(accessModes, 'spec.accessModes'),
    ...validateCapacity(asSent(spec).capacity),
    ...(reclaim ? validateGivenChoice(reclaim, reclaimPolicies, 'spec.persistentVolumeReclaimPolicy') : []),
    ...validateVolumeAffinity(nodeAffinity),
    ...validateSource(spec, 'spec'),
  ];
  const { iscsi, hostPath } = spec;

  if (iscsi && firstSource(spec) === 'iscsi')
    findings.push(...validateTargetPortal(iscsi, name, 'spec.iscsi.targetportal', iscsi.targetPortal));

  if (hostPath && /^\/+$/.test(hostPath.path) && reclaim === 'Recycle') {
    const text = "may not be 'recycle' for a hostPath mount of '/'";
    findings.push(forbiddenField('spec.persistentVolumeReclaimPolicy', text));
  }
  return [
    ...findings,
    ...validateClassName(spec.storageClassName, 'spec.storageClassName'),
    ...validateGivenChoice(spec.volumeMode, volumeModes, 'spec.volumeMode'),
    ...validateAttributesClass(spec),
  ];
}

/** A pod's in-tree volume, translated to CSI for a VolumeAttachment. */
export function validateInlineVolume(spec: PersistentVolumeSpec, path: string): FieldError[] {
  const context = 'in the context of inline volumes';
  const forbid = (name: keyof PersistentVolumeSpec, text = 'may not be specified') =>
    spec[name] === undefined ? [] : [forbiddenField(`${path}.${name}`, `${text} ${context}`)];
  return [
    ...forbid('claimRef'),
    ...forbid('capacity'),
    ...(spec.csi ? [] : [required(`${path}.csi`, `has to be specified ${context}`)]),
    ...(spec.accessModes?.length
      ? validateAccessModes(spec.accessModes, `${path}.accessModes`)
      : [required(`${path}.accessModes`)]),
    ...(spec.persistentVolumeReclaimPolicy === 'Retain'
      ? []
      : forbid('persistentVolumeReclaimPolicy', 'may only be Retain')),
    ...forbid('nodeAffinity'),
    ...validateSource({ ...spec, nodeAffinity: undefined }, path),
    ...forbid('storageClassName'),
    ...(spec.volumeMode === 'Filesystem'
      ? []
      : forbid('volumeMode', 'may not specify volumeMode other than Filesystem')),
  ];
}

function validateSource(spec: PersistentVolumeSpec, path: string): FieldError[] {
  const { flexVolume } = spec;
  // Upstream allows flexVolume beside a source that it looks at earlier.
  const errors = validateSources(spec, persistentVolumeSources, path).flatMap((error) =>
    flexVolume && error.field === `${path}.flexVolume`
      ? volumeSourceValidators.flexVolume(flexVolume, error.field)
      : [error],
  );
  if (firstSource(spec) !== 'local' || spec.nodeAffinity) return errors;
  const { own = [], surplus = [] } = Object.groupBy(errors, ({ type }) => (type === 'forbidden' ? 'surplus' : 'own'));
  return [...own, required(`${path}.nodeAffinity`, 'Local volume requires node affinity'), ...surplus];
}

function firstSource(spec: PersistentVolumeSpec): string | undefined {
  return Object.keys(persistentVolumeSources).find((name) => name in spec);
}

function validateMountAnnotation({ metadata, spec }: PersistentVolume): FieldError[] {
  if (metadata.annotations?.[mountOptionsAnnotation] === undefined) return [];
  if (sourcesWithMountAnnotation.some((source) => spec[source])) return [];
  const text = 'may not specify mount options for this volume type';
  return ratcheting([forbiddenField(`metadata.annotations.${mountOptionsAnnotation}`, text)]);
}

function validateCapacity(capacity: PersistentVolumeSpec['capacity']): FieldError[] {
  const names = Object.keys(capacity ?? {});
  const findings = names.length > 0 ? [] : [required('spec.capacity')];
  if (names.length !== 1 || names[0] !== 'storage')
    findings.push(notSupported('spec.capacity', sortedMap(capacity), ['storage']));
  for (const [name, text] of Object.entries(capacity ?? {})) {
    findings.push(...validateBasicAmount(text, `spec.capacity[${name}]`));
    findings.push(...validatePositiveAmount(text, `spec.capacity[${name}]`));
  }
  return findings;
}

function validateVolumeAffinity(affinity: PersistentVolumeSpec['nodeAffinity']): FieldError[] {
  if (!affinity) return [];
  const field = 'spec.nodeAffinity.required';
  if (!affinity.required) return [required(field, 'must specify required node constraints')];
  return validateNodeSelector(affinity.required, field);
}

function validateAttributesClass({ volumeAttributesClassName: name, csi }: PersistentVolumeSpec): FieldError[] {
  if (name === undefined) return [];
  const field = 'spec.volumeAttributesClassName';
  const findings = name === '' ? [required(field, 'an empty string is disallowed')] : validateClassName(name, field);
  return csi
    ? findings
    : [...findings, required('spec.csi', 'has to be specified when using volumeAttributesClassName')];
}

const persistentVolumeSources: SourceValidators<PersistentVolumeSpec> = {
  hostPath: volumeSourceValidators.hostPath,
  gcePersistentDisk: volumeSourceValidators.gcePersistentDisk,
  awsElasticBlockStore: volumeSourceValidators.awsElasticBlockStore,
  glusterfs: validateGlusterfs,
  flocker: volumeSourceValidators.flocker,
  nfs: volumeSourceValidators.nfs,
  rbd: volumeSourceValidators.rbd,
  quobyte: volumeSourceValidators.quobyte,
  cephfs: volumeSourceValidators.cephfs,
  iscsi: (source, path) => [
    ...validateIscsi(source, 'must be valid format', path),
    ...(source.secretRef && !source.secretRef.name ? [required(`${path}.secretRef.name`)] : []),
  ],
  cinder: (source, path) => [
    ...(source.volumeID ? [] : [required(`${path}.volumeID`)]),
    ...validateGivenSecret(source.secretRef, `${path}.secretRef`),
  ],
  fc: volumeSourceValidators.fc,
  flexVolume: volumeSourceValidators.flexVolume,
  azureFile: (source, path) => [
    ...volumeSourceValidators.azureFile(source, path),
    ...(source.secretNamespace === '' ? [required(`${path}.secretNamespace`)] : []),
  ],
  vsphereVolume: volumeSourceValidators.vsphereVolume,
  photonPersistentDisk: volumeSourceValidators.photonPersistentDisk,
  portworxVolume: volumeSourceValidators.portworxVolume,
  azureDisk: volumeSourceValidators.azureDisk,
  scaleIO: volumeSourceValidators.scaleIO,
  local: (source, path) =>
    source.path ? validateNoBacksteps(source.path, `${path}.path`) : [required(`${path}.path`)],
  storageos: (source, path) => [
    ...validateStorageOs(source, path),
    ...validateGivenSecret(source.secretRef, `${path}.secretRef`),
  ],
  csi: validateCsi,
};

function validateGlusterfs(source: NonNullable<PersistentVolumeSpec['glusterfs']>, path: string): FieldError[] {
  const findings = volumeSourceValidators.glusterfs(source, path);
  const { endpointsNamespace: namespace } = source;
  const field = `${path}.endpointsNamespace`;
  if (namespace === '') {
    const text = 'if the endpointnamespace is set, it must be a valid namespace name';
    return [...findings, invalidValue(field, namespace, text)];
  }
  return namespace ? [...findings, ...invalidTexts(field, namespace, dnsLabelErrors(namespace))] : findings;
}

function validateGivenSecret(secret: SecretReference | undefined, path: string): FieldError[] {
  if (!secret) return [];
  return (['name', 'namespace'] as const)
    .filter((field) => !secret[field])
    .map((field) => required(`${path}.${field}`));
}

function validateCsi(source: Csi, path: string): FieldError[] {
  const secrets = [
    'controllerPublishSecretRef',
    'controllerExpandSecretRef',
    'nodePublishSecretRef',
    'nodeExpandSecretRef',
  ] as const;
  return [
    ...validateCsiDriverName(source.driver, `${path}.driver`),
    ...(source.volumeHandle ? [] : [required(`${path}.volumeHandle`)]),
    ...secrets.flatMap((field) => {
      const secret = source[field];
      if (!secret) return [];
      return [
        ...validateRequiredFormat(secret.name, dnsSubdomainErrors, `${path}.${field}.name`),
        ...validateRequiredFormat(secret.namespace, dnsLabelErrors, `${path}.${field}.namespace`),
      ];
    }),
  ];
}

function validateVolumeUpdate({ spec }: PersistentVolume, { spec: old }: PersistentVolume): FieldError[] {
  const before = sourceOf(old);
  const after = sourceOf(spec);
  if (old.csi && !old.csi.controllerExpandSecretRef && after.csi?.controllerExpandSecretRef)
    after.csi = { ...after.csi, controllerExpandSecretRef: undefined };
  const findings: FieldError[] = [];
  if (!semanticEqual(after, before)) {
    const text = 'spec.persistentvolumesource is immutable after creation';
    findings.push(
      forbiddenField(
        'spec.persistentvolumesource',
        `${text}\n${differenceText(shownSource(before), shownSource(after))}`,
      ),
    );
  }
  findings.push(...validateImmutable(spec.volumeMode, old.volumeMode, 'volumeMode'));
  if (old.nodeAffinity && !semanticEqual(withGaKeys(old.nodeAffinity, spec.nodeAffinity), spec.nodeAffinity)) {
    const text = `${immutableText}, except for updating from beta label to GA`;
    findings.push(invalidValue('nodeAffinity', internalValue('core.v1.VolumeNodeAffinity', spec.nodeAffinity), text));
  }
  if (old.volumeAttributesClassName !== undefined && spec.volumeAttributesClassName === undefined) {
    findings.push(forbiddenField('spec.volumeAttributesClassName', 'update from non-nil value to nil is forbidden'));
  }
  return findings;
}

function shownSource(source: Partial<PersistentVolumeSpec>): unknown {
  const names = Object.keys(persistentVolumeSources).map((name) => name.toLowerCase());
  const fields = Object.entries(internalValue('core.v1.PersistentVolumeSpec', source) as object);
  return Object.fromEntries(fields.filter(([name]) => names.includes(name.toLowerCase())));
}

function sourceOf(spec: PersistentVolumeSpec): Partial<PersistentVolumeSpec> {
  return Object.fromEntries(Object.entries(spec).filter(([name]) => name in persistentVolumeSources));
}

const gaLabels: Readonly<Record<string, string>> = {
  'failure-domain.beta.kubernetes.io/zone': 'topology.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region': 'topology.kubernetes.io/region',
  'beta.kubernetes.io/os': 'kubernetes.io/os',
  'beta.kubernetes.io/arch': 'kubernetes.io/arch',
  'beta.kubernetes.io/instance-type': 'node.kubernetes.io/instance-type',
};

type NodeAffinity = NonNullable<PersistentVolumeSpec['nodeAffinity']>;

/** The old affinity with each label renamed that the new one renames as it may. */
function withGaKeys(old: NodeAffinity, now: PersistentVolumeSpec['nodeAffinity']): NodeAffinity {
  const renamed = structuredClone(old);
  for (const [i, term] of (renamed.required?.nodeSelectorTerms ?? []).entries()) {
    for (const [j, requirement] of (term.matchExpressions ?? []).entries()) {
      const key = now?.required?.nodeSelectorTerms?.[i]?.matchExpressions?.[j]?.key;
      if (key !== undefined && (gaLabels[requirement.key] ?? '') === key) requirement.key = key;
    }
  }
  return renamed;
}
