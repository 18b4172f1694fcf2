/** By `Type.field`: the gate that kube-apiserver checks, where the field's `+featureGate` marker is missing or names another. */
export const fieldGates: Readonly<Record<string, string>> = {
  'BasicDevice.nodeSelector': 'DRAPartitionableDevices',
  'ContainerStatus.allocatedResources': 'InPlacePodVerticalScaling',
  'DeploymentStatus.terminatingReplicas': 'DeploymentReplicaSetTerminatingReplicas',
  'EndpointHints.forNodes': 'PreferSameTrafficDistribution',
  'JobSpec.managedBy': 'JobManagedBy',
  'JobSpec.podReplacementPolicy': 'JobPodReplacementPolicy',
  'Lifecycle.stopSignal': 'ContainerStopSignals',
  'NodeStatus.runtimeHandlers': 'RecursiveReadOnlyMounts',
  'PodSpec.hostUsers': 'UserNamespacesSupport',
  'PodStatus.volumeStatuses': 'CSIVolumeHealth',
  'ReplicaSetStatus.terminatingReplicas': 'DeploymentReplicaSetTerminatingReplicas',
  'TokenRequestSpec.attestations': 'APIServerWebhookAuthenticationToken',
  'TopologySpreadConstraint.matchLabelKeys': 'MatchLabelKeysInPodTopologySpread',
  'VolumeMountStatus.volumeStatus': 'ImageVolumeWithDigest',
  'VolumeProjection.podCertificate': 'PodCertificateRequest',
};
