import {
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  ResourceClaim,
  ResourceClaimTemplate,
  ResourceSlice,
  StorageClass,
  VolumeAttachment,
  VolumeAttributesClass,
} from '@orrery/api';
import type { ApiClient } from '@orrery/client';
import { type ControllerScenario, key, runningPod } from './controller-scenario.ts';

const gibibyte = { requests: { storage: '1Gi' } };

/** A claim with its volume. `source`: of the volume. */
async function boundClaim(api: ApiClient, source: object, storageClassName = ''): Promise<void> {
  const accessModes = ['ReadWriteOnce'];
  const spec = { accessModes, storageClassName, resources: gibibyte, volumeName: 'disk' };
  const { metadata } = await api.create(PersistentVolumeClaim, { metadata: key, spec });
  const claimRef = { namespace: key.namespace, name: key.name, uid: metadata.uid };
  const capacity = { storage: '1Gi' };
  const volume = { ...source, accessModes, storageClassName, capacity, claimRef };
  await api.create(PersistentVolume, { metadata: { name: 'disk' }, spec: volume });
  const status = { phase: 'Bound', capacity, accessModes };
  await api.patch(PersistentVolumeClaim, key, { type: 'merge', body: { status } }, { subresource: 'status' });
}

/** Of the controllers of volumes and devices. */
export const volumeScenarios: Readonly<Record<string, ControllerScenario>> = {
  'persistentvolume-binder-controller': {
    given: async (api) => {
      const volume = { capacity: { storage: '2Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/tmp' } };
      await api.create(PersistentVolume, { metadata: { name: 'disk' }, spec: volume });
      const spec = { accessModes: ['ReadWriteOnce'], resources: gibibyte };
      await api.create(PersistentVolumeClaim, { metadata: key, spec });
    },
    outcome: async (api) => {
      const volume = await api.get(PersistentVolume, { namespace: '', name: 'disk' });
      const claim = await api.get(PersistentVolumeClaim, key);
      return [
        [volume?.status.phase, volume?.spec.claimRef?.uid, claim?.spec.volumeName, claim?.status],
        ['Bound', claim?.metadata.uid, 'disk', { phase: 'Bound', capacity: { storage: '2Gi' } }],
      ];
    },
  },
  'persistentvolume-attach-detach-controller': {
    given: async (api) => {
      const metadata = {
        name: 'worker',
        annotations: { 'volumes.kubernetes.io/controller-managed-attach-detach': 'true' },
      };
      await api.create(Node, { metadata, spec: {} });
      await boundClaim(api, { csi: { driver: 'disks.example.com', volumeHandle: '1' } });
      const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: key.name } }];
      await runningPod(api, { nodeName: 'worker', volumes });
    },
    outcome: async (api) => {
      const { items } = await api.list(VolumeAttachment);
      return [
        items.map(({ spec }) => spec),
        [{ attacher: 'disks.example.com', nodeName: 'worker', source: { persistentVolumeName: 'disk' } }],
      ];
    },
  },
  'persistentvolume-expander-controller': {
    given: async (api) => {
      const metadata = { name: 'growing' };
      await api.create(StorageClass, { metadata, provisioner: 'kubernetes.io/aws-ebs', allowVolumeExpansion: true });
      await boundClaim(api, { awsElasticBlockStore: { volumeID: 'vol-1' } }, metadata.name);
      const body = { spec: { resources: { requests: { storage: '5Gi' } } } };
      await api.patch(PersistentVolumeClaim, key, { type: 'merge', body });
    },
    outcome: async (api) => [
      (await api.get(PersistentVolumeClaim, key))?.metadata.annotations,
      { 'volume.kubernetes.io/storage-resizer': 'ebs.csi.aws.com' },
    ],
  },
  'ephemeral-volume-controller': {
    given: (api) => {
      const volumeClaimTemplate = { spec: { accessModes: ['ReadWriteOnce'], resources: gibibyte } };
      const volumes = ['a', 'b'].map((name) => ({ name, ephemeral: { volumeClaimTemplate } }));
      return runningPod(api, { volumes });
    },
    outcome: async (api) => {
      const claims = (await api.list(PersistentVolumeClaim)).items;
      const owners = claims.map(({ metadata }) => [metadata.name, metadata.ownerReferences?.[0]?.kind]);
      return [
        owners.sort(),
        [
          ['hello-a', 'Pod'],
          ['hello-b', 'Pod'],
        ],
      ];
    },
  },
  'resourceclaim-controller': {
    given: async (api) => {
      const requests = [{ name: 'one', exactly: { deviceClassName: 'gpu' } }];
      const metadata = { namespace: key.namespace, name: 'gpu' };
      await api.create(ResourceClaimTemplate, { metadata, spec: { spec: { devices: { requests } } } });
      const resourceClaims = ['a', 'b'].map((name) => ({ name, resourceClaimTemplateName: 'gpu' }));
      await runningPod(api, { resourceClaims });
    },
    outcome: async (api) => {
      const claims = (await api.list(ResourceClaim)).items.map(({ metadata }) => metadata.name).sort();
      const statuses = (await api.get(Pod, key))?.status.resourceClaimStatuses ?? [];
      return [
        [claims.length, statuses.map(({ resourceClaimName }) => resourceClaimName)],
        [2, claims],
      ];
    },
  },
  'persistentvolumeclaim-protection-controller': {
    given: async (api) => {
      const resources = { requests: { storage: '1Gi' } };
      await api.create(PersistentVolumeClaim, { metadata: key, spec: { accessModes: ['ReadWriteOnce'], resources } });
      await api.delete(PersistentVolumeClaim, key);
    },
    outcome: async (api) => [await api.get(PersistentVolumeClaim, key), undefined],
  },
  'persistentvolume-protection-controller': {
    given: async (api) => {
      const volume = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/tmp' } };
      await api.create(PersistentVolume, { metadata: { name: 'disk' }, spec: volume });
      await api.delete(PersistentVolume, { namespace: '', name: 'disk' });
    },
    outcome: async (api) => [await api.get(PersistentVolume, { namespace: '', name: 'disk' }), undefined],
  },
  'volumeattributesclass-protection-controller': {
    given: async (api) => {
      const parameters = { speed: 'high' };
      await api.create(VolumeAttributesClass, { metadata: { name: 'gold' }, driverName: 'example.com', parameters });
      await api.delete(VolumeAttributesClass, { namespace: '', name: 'gold' });
    },
    outcome: async (api) => [await api.get(VolumeAttributesClass, { namespace: '', name: 'gold' }), undefined],
  },
  'device-taint-eviction-controller': {
    given: async (api) => {
      const pool = { name: 'main', generation: 1, resourceSliceCount: 1 };
      const devices = [{ name: 'gpu', taints: [{ key: 'broken', effect: 'NoExecute' }] }];
      const slice = { driver: 'example.com', allNodes: true, pool, devices };
      await api.create(ResourceSlice, { metadata: { name: 'main' }, spec: slice });
      const requests = [{ name: 'one', exactly: { deviceClassName: 'gpu' } }];
      const claim = await api.create(ResourceClaim, { metadata: key, spec: { devices: { requests } } });
      const resourceClaims = [{ name: 'gpu', resourceClaimName: key.name }];
      await api.create(Node, { metadata: { name: 'worker' }, spec: {} });
      const { metadata } = await runningPod(api, { nodeName: 'worker', resourceClaims });
      const results = [{ request: 'one', driver: 'example.com', pool: 'main', device: 'gpu' }];
      const reservedFor = [{ resource: 'pods', name: metadata.name, uid: metadata.uid }];
      await api.updateStatus(ResourceClaim, {
        ...claim,
        status: { allocation: { devices: { results } }, reservedFor },
      });
    },
    outcome: async (api) => [(await api.get(Pod, key))?.metadata.deletionTimestamp !== undefined, true],
  },
};
