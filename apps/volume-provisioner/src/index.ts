import { type ApiRule, type BuiltInService, mountTools, serviceModule } from '@orrery/service';
import {
  snapshotGroup,
  type VolumeProvisionerConfig,
  type VolumeProvisionerSettings,
  volumeProvisionerUser,
} from './volume-provisioner-config.ts';

export {
  driverName,
  localPathName,
  type VolumeProvisionerConfig,
  type VolumeProvisionerSettings,
} from './volume-provisioner-config.ts';

const storage = 'storage.k8s.io';

const follows = [
  { group: '', resource: 'persistentvolumeclaims' },
  { group: '', resource: 'persistentvolumes' },
  { group: storage, resource: 'storageclasses' },
  { group: 'apiextensions.k8s.io', resource: 'customresourcedefinitions' },
  { group: snapshotGroup, resource: 'volumesnapshots' },
  { group: snapshotGroup, resource: 'volumesnapshotcontents' },
];

const may = (verbs: string[], group: string, ...resources: string[]): ApiRule => ({
  verbs,
  apiGroups: [group],
  resources,
});

/** What an instance reads, unless it installs the default class. */
export const volumeProvisionerReads: readonly ApiRule[] = [
  ...follows.map(({ group, resource }) => may(['list', 'watch'], group, resource)),
  may(['get'], '', 'persistentvolumes'),
  may(['list'], snapshotGroup, 'volumesnapshotclasses'),
  may(['get'], snapshotGroup, 'volumesnapshots', 'volumesnapshotcontents'),
];

/** Makes volumes on the disk of its node, and gives the cluster its default StorageClass. */
export const volumeProvisionerService: BuiltInService<VolumeProvisionerConfig, VolumeProvisionerSettings> = {
  name: 'volume-provisioner',
  perNode: true,
  user: volumeProvisionerUser,
  apiRights: [
    ...follows.map(({ group, resource }) => may(['list', 'watch'], group, resource)),
    may(['patch'], '', 'persistentvolumeclaims', 'persistentvolumeclaims/status'),
    may(['get', 'create', 'patch', 'delete'], '', 'persistentvolumes'),
    may(['create', 'patch'], '', 'events'),
    may(['create', 'patch'], storage, 'storageclasses'),
    may(['get', 'create'], storage, 'csidrivers'),
    { ...may(['create', 'patch'], storage, 'csistoragecapacities'), namespace: 'kube-system' },
    may(['list'], snapshotGroup, 'volumesnapshotclasses'),
    may(['get'], snapshotGroup, 'volumesnapshots'),
    may(['get', 'create', 'patch', 'delete'], snapshotGroup, 'volumesnapshotcontents'),
    may(['patch'], snapshotGroup, 'volumesnapshots/status', 'volumesnapshotcontents/status'),
  ],
  follows,
  settings: (
    { containers, layout, addOns, likeKind, volumeProvisioner = containers === 'runc' || addOns },
    { node, index },
  ) =>
    volumeProvisioner
      ? {
          nodeName: node,
          kubeletFolder: layout.node(node).pods,
          simulated: containers === 'simulated',
          installs: index === 0,
          ...(likeKind && { servesLocalPath: true }),
          // Charts request production sizes, and simulated volumes use no disk.
          ...(containers === 'simulated' && addOns && { capacity: '1Pi' }),
        }
      : undefined,
  module: serviceModule(async () => (await import('./volume-provisioner.module.ts')).VolumeProvisionerModule),
  isOfSimulatedNode: ({ simulated }) => simulated === true,
  servesRealContainers: ({ simulated }) => simulated !== true,
  deployment: {
    onNode: { rights: 'privileged', sharesMounts: true },
    tools: [...mountTools, 'cp', 'rm', 'sync', 'setsid', 'findmnt', 'mountpoint', 'fsfreeze'],
  },
  settingNames: {
    nodeName: true,
    kubeletFolder: true,
    restoresEmpty: true,
    simulated: true,
    installs: true,
    servesLocalPath: true,
    capacity: true,
    kubeconfig: true,
  },
};
