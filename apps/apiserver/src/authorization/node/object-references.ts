import { configMapNamesOf, isRecord, type PersistentVolume, type Pod, secretNamesOf } from '@orrery/api';

/** Kinds that a node may read where one of its pods refers to them. */
export type ReferredResource =
  'configmaps' | 'persistentvolumeclaims' | 'resourceclaims' | 'secrets' | 'serviceaccounts';

export interface ObjectReference {
  readonly resource: ReferredResource;
  readonly name: string;
}

const mirrorAnnotation = 'kubernetes.io/config.mirror';

/** What the kubelet has to read to run the pod, all in the pod's namespace. Nothing for mirror pods: nodes make them themselves. */
export function podReferences({ metadata, spec, status }: Pod): ObjectReference[] {
  if (metadata.annotations?.[mirrorAnnotation] !== undefined) return [];
  const claims = (spec.volumes ?? []).flatMap(({ name, ephemeral, persistentVolumeClaim }) =>
    ephemeral === undefined ? (persistentVolumeClaim?.claimName ?? []) : `${metadata.name}-${name}`,
  );
  const resourceClaims = [
    ...(spec.resourceClaims ?? []),
    ...(status?.resourceClaimStatuses ?? []),
    ...(status?.extendedResourceClaimStatus ? [status.extendedResourceClaimStatus] : []),
  ];
  const names: Readonly<Record<ReferredResource, readonly (string | undefined)[]>> = {
    configmaps: configMapNamesOf(spec),
    persistentvolumeclaims: claims,
    resourceclaims: resourceClaims.map(({ resourceClaimName }) => resourceClaimName),
    secrets: secretNamesOf(spec),
    serviceaccounts: [spec.serviceAccountName],
  };
  return (Object.keys(names) as ReferredResource[]).flatMap((resource) =>
    names[resource].flatMap((name) => (name ? [{ resource, name }] : [])),
  );
}

/** The secrets, as `<namespace>/<name>`, that the kubelet needs to mount the volume. */
export function volumeSecrets({ spec }: PersistentVolume): string[] {
  const { csi, ...others } = spec;
  const home = spec.claimRef?.namespace ?? '';
  const references = [
    csi?.nodePublishSecretRef,
    csi?.nodeStageSecretRef,
    csi?.nodeExpandSecretRef,
    ...Object.values(others).map((source) => (isRecord(source) ? secretOfSource(source) : undefined)),
  ];
  return references.flatMap((reference) =>
    reference?.name ? [`${reference.namespace || home}/${reference.name}`] : [],
  );
}

interface SecretReference {
  readonly name?: string;
  readonly namespace?: string;
}

function secretOfSource({
  secretRef,
  secretName,
  secretNamespace,
}: Record<string, unknown>): SecretReference | undefined {
  if (isRecord(secretRef)) return secretRef;
  return typeof secretName === 'string' ? { name: secretName, namespace: String(secretNamespace ?? '') } : undefined;
}
