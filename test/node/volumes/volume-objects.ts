import type { Container, PersistentVolumeClaim, PodSpec, Volume } from '@orrery/api/objects';

export const named = (name: string) => ({ namespace: 'default', name });
export const clusterWide = (name: string) => ({ namespace: '', name });
export const claimed = (claimName: string) => ({ persistentVolumeClaim: { claimName } });
export const ofSize = (storage: string) => ({ resources: { requests: { storage } } });
export const fromSnapshot = (name: string) => ({
  dataSource: { apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name },
});

export function claim(name: string, spec: PersistentVolumeClaim['spec'] = {}) {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: named(name),
    spec: { accessModes: ['ReadWriteOnce'], ...ofSize('16Mi'), ...spec },
  };
}

/** It has the volume at `/data`. */
export function podWith(
  name: string,
  source: Omit<Volume, 'name'>,
  spec: Partial<PodSpec> = {},
  container: Partial<Container> = {},
) {
  const main = {
    name: 'main',
    image: 'orrery.local/hello:1',
    command: ['sleep', '1000000'],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
    ...container,
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: named(name),
    spec: { terminationGracePeriodSeconds: 1, containers: [main], volumes: [{ name: 'data', ...source }], ...spec },
  };
}

export function snapshot(name: string, persistentVolumeClaimName: string) {
  return {
    apiVersion: 'snapshot.storage.k8s.io/v1',
    kind: 'VolumeSnapshot',
    metadata: named(name),
    spec: { source: { persistentVolumeClaimName } },
  };
}

export function localClass(name: string, fields: object = {}) {
  return {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name },
    provisioner: 'local.orrery.dev',
    allowVolumeExpansion: true,
    ...fields,
  };
}
