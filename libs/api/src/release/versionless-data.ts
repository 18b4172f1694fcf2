import type { KubernetesVersion } from '../version/versioned-fact.ts';
import type { featureGates as knownGates } from './feature-gates.ts';
import { chosenVersion, type ReleaseChoice } from './release-choice.ts';

/** Until Orrery 0.5.0, a cluster that named no version stored the fields and resources of these gates, which are off in Kubernetes 1.36. */
const gatesOfVersionlessData = {
  ClusterTrustBundle: true,
  ClusterTrustBundleProjection: true,
  ContainerStopSignals: true,
  CoordinatedLeaderElection: true,
  CrossNamespaceVolumeDataSource: true,
  DRAListTypeAttributes: true,
  DRANodeAllocatableResources: true,
  DRAWorkloadResourceClaims: true,
  GenericWorkload: true,
  ImageVolumeWithDigest: true,
  MaxUnavailableStatefulSet: true,
  PodCertificateRequest: true,
  StorageVersionMigrator: true,
  TopologyAwareWorkloadScheduling: true,
  VolumeLimitScaling: true,
  WorkloadAwarePreemption: true,
} satisfies Partial<Record<keyof typeof knownGates, true>>;

/** The release that serves a stored cluster or snapshot. Data without a version gets 1.36, and the feature gates that keep all its fields. */
export function storedReleaseChoice(stored: ReleaseChoice): ReleaseChoice {
  if (stored.kubernetesVersion !== undefined) return stored;
  return { kubernetesVersion: '1.36', featureGates: { ...gatesOfVersionlessData, ...stored.featureGates } };
}

/** The version of stored data, whatever the default for a new cluster is. */
export function storedVersion(stored: ReleaseChoice): KubernetesVersion {
  return chosenVersion(storedReleaseChoice(stored));
}

/** The gates of `choice` that a user has set, as opposed to `storedReleaseChoice`. */
export function gatesSetByUser({ featureGates = {} }: ReleaseChoice): [name: string, isOn: boolean][] {
  const isMigrated = Object.keys(gatesOfVersionlessData).every((name) => Object.hasOwn(featureGates, name));
  return Object.entries(featureGates).filter(([name]) => !isMigrated || !Object.hasOwn(gatesOfVersionlessData, name));
}
