import { KubernetesRelease } from '@orrery/api/objects';
import type { CertificateAuthority } from '@orrery/certificates';
import { ApiEventRecorder, type DynamicClient, type EventRecorder, type Informers } from '@orrery/client';
import type { ReconcilerInstance } from '@orrery/controller';
import type { Host } from '@orrery/runtime';
import type { MetricsRegistry } from '@orrery/service';
import { AdmissionPolicyStatusReconciler } from '../admission-policy-status/admission-policy-status.reconciler.ts';
import { BootstrapSignerReconciler } from '../bootstrap-tokens/bootstrap-signer.reconciler.ts';
import { TokenCleanerReconciler } from '../bootstrap-tokens/token-cleaner.reconciler.ts';
import { CertificateApprovingReconciler } from '../certificate-approving/certificate-approving.reconciler.ts';
import { CertificateCleanerReconciler } from '../certificate-cleaner/certificate-cleaner.reconciler.ts';
import { PodCertificateCleanerReconciler } from '../certificate-cleaner/pod-certificate-cleaner.reconciler.ts';
import { CertificateSigningReconciler } from '../certificate-signing/certificate-signing.reconciler.ts';
import { ClusterRoleAggregationReconciler } from '../cluster-role-aggregation/cluster-role-aggregation.reconciler.ts';
import type { ControllerManagerConfig } from '../config/controller-manager-config.ts';
import { CronJobReconciler } from '../cron-job/cron-job.reconciler.ts';
import { DaemonSetReconciler } from '../daemon-set/daemon-set.reconciler.ts';
import { DeploymentReconciler } from '../deployment/deployment.reconciler.ts';
import { DeviceTaintEvictionReconciler } from '../device-taint-eviction/device-taint-eviction.reconciler.ts';
import { DisruptionReconciler } from '../disruption/disruption.reconciler.ts';
import { EndpointSliceReconciler } from '../endpoint-slice/endpoint-slice.reconciler.ts';
import { EndpointSliceMirroringReconciler } from '../endpoint-slice-mirroring/endpoint-slice-mirroring.reconciler.ts';
import { EndpointsReconciler } from '../endpoints/endpoints.reconciler.ts';
import { EphemeralVolumeReconciler } from '../ephemeral-volume/ephemeral-volume.reconciler.ts';
import { GarbageCollectorReconciler } from '../garbage-collector/garbage-collector.reconciler.ts';
import { HorizontalPodAutoscalerReconciler } from '../horizontal-pod-autoscaler/horizontal-pod-autoscaler.reconciler.ts';
import { JobReconciler } from '../job/job.reconciler.ts';
import { LegacyTokenCleanerReconciler } from '../legacy-token-cleaner/legacy-token-cleaner.reconciler.ts';
import { NamespaceReconciler } from '../namespace/namespace.reconciler.ts';
import { NodeIpamReconciler } from '../node-ipam/node-ipam.reconciler.ts';
import { NodeLifecycleReconciler } from '../node-lifecycle/node-lifecycle.reconciler.ts';
import type { ObjectGraph } from '../object-graph/object-graph.ts';
import { PersistentVolumeBinderReconciler } from '../persistent-volume-binder/persistent-volume-binder.reconciler.ts';
import { PodGarbageCollectorReconciler } from '../pod-gc/pod-garbage-collector.reconciler.ts';
import { PodGroupProtectionReconciler } from '../pod-group-protection/pod-group-protection.reconciler.ts';
import { PvProtectionReconciler } from '../pv-protection/pv-protection.reconciler.ts';
import { PvcProtectionReconciler } from '../pvc-protection/pvc-protection.reconciler.ts';
import { ReplicaSetReconciler } from '../replica-set/replica-set.reconciler.ts';
import { ReplicationControllerReconciler } from '../replication-controller/replication-controller.reconciler.ts';
import { ResourceClaimReconciler } from '../resource-claim/resource-claim.reconciler.ts';
import { ResourceQuotaReconciler } from '../resource-quota/resource-quota.reconciler.ts';
import { RootCaReconciler } from '../root-ca/root-ca.reconciler.ts';
import { ServiceAccountReconciler } from '../service-account/service-account.reconciler.ts';
import { ServiceAccountTokenReconciler } from '../service-account-token/service-account-token.reconciler.ts';
import { ServiceCidrReconciler } from '../service-cidr/service-cidr.reconciler.ts';
import { SimulatedCertificateReconciler } from '../simulated-certificate/simulated-certificate.reconciler.ts';
import { SimulatedSecretReconciler } from '../simulated-secret/simulated-secret.reconciler.ts';
import { StatefulSetReconciler } from '../stateful-set/stateful-set.reconciler.ts';
import { StorageVersionGcReconciler } from '../storage-version-gc/storage-version-gc.reconciler.ts';
import { StorageVersionMigratorReconciler } from '../storage-version-migrator/storage-version-migrator.reconciler.ts';
import { TaintEvictionReconciler } from '../taint-eviction/taint-eviction.reconciler.ts';
import { TrustBundleReconciler } from '../trust-bundle/trust-bundle.reconciler.ts';
import { TtlReconciler } from '../ttl/ttl.reconciler.ts';
import { TtlAfterFinishedReconciler } from '../ttl-after-finished/ttl-after-finished.reconciler.ts';
import { VacProtectionReconciler } from '../vac-protection/vac-protection.reconciler.ts';
import { VolumeAttachmentReconciler } from '../volume-attachment/volume-attachment.reconciler.ts';
import { VolumeExpanderReconciler } from '../volume-expander/volume-expander.reconciler.ts';

/** What controllers are made of. */
export interface ControllerDependencies {
  readonly config: ControllerManagerConfig;
  readonly api: DynamicClient;
  /** Not fenced, since an Event may be sent after the term that it reports on. Default: `api`. */
  readonly eventApi?: DynamicClient;
  readonly informers: Informers;
  readonly graph: ObjectGraph;
  readonly host: Host;
  /** Where controllers count what only they know. Default: nowhere. */
  readonly metrics?: MetricsRegistry;
  /** Signs certificate requests; renewed while controllers run. `undefined`: nobody signs. */
  readonly signingAuthority: () => CertificateAuthority | undefined;
}

/** All controllers, by upstream's names. */
export const controllers: Readonly<Record<string, (from: ControllerDependencies) => ReconcilerInstance>> = {
  'deployment-controller': (from) =>
    new DeploymentReconciler(from.informers, events(from, 'deployment-controller'), from.host.clock, release(from)),
  'replicaset-controller': (from) =>
    new ReplicaSetReconciler(from.informers, events(from, 'replicaset-controller'), from.host.clock, release(from)),
  'replicationcontroller-controller': (from) =>
    new ReplicationControllerReconciler(from.informers, events(from, 'replication-controller'), from.host.clock),
  'statefulset-controller': (from) =>
    new StatefulSetReconciler(from.informers, events(from, 'statefulset-controller'), from.host.clock, release(from)),
  'daemonset-controller': (from) =>
    new DaemonSetReconciler(from.informers, events(from, 'daemonset-controller'), from.host.clock),
  'job-controller': (from) =>
    new JobReconciler(from.informers, events(from, 'job-controller'), from.host.clock, release(from), from.metrics),
  'cronjob-controller': (from) =>
    new CronJobReconciler(from.informers, events(from, 'cronjob-controller'), from.host.clock, from.metrics),
  'ttl-after-finished-controller': ({ informers, host }) => new TtlAfterFinishedReconciler(informers, host.clock),
  'horizontal-pod-autoscaler-controller': (from) =>
    new HorizontalPodAutoscalerReconciler(
      from.informers,
      from.api,
      events(from, 'horizontal-pod-autoscaler'),
      from.host.clock,
      release(from),
    ),
  'disruption-controller': (from) =>
    new DisruptionReconciler(from.informers, from.api, events(from, 'controllermanager'), from.host.clock),
  'resourcequota-controller': ({ informers, graph, host }) => new ResourceQuotaReconciler(informers, graph, host.clock),
  'persistentvolume-binder-controller': (from) =>
    new PersistentVolumeBinderReconciler(from.informers, events(from, 'persistentvolume-controller')),
  'persistentvolume-attach-detach-controller': (from) =>
    new VolumeAttachmentReconciler(from.informers, events(from, 'attachdetach-controller'), from.host.clock),
  'persistentvolume-expander-controller': (from) =>
    new VolumeExpanderReconciler(from.informers, events(from, 'volume_expand')),
  'ephemeral-volume-controller': (from) =>
    new EphemeralVolumeReconciler(from.informers, events(from, 'ephemeral_volume')),
  'resourceclaim-controller': (from) => new ResourceClaimReconciler(from.informers, events(from, 'resource_claim')),
  'persistentvolumeclaim-protection-controller': (from) =>
    new PvcProtectionReconciler(from.informers, from.host.clock, release(from)),
  'persistentvolume-protection-controller': ({ informers }) => new PvProtectionReconciler(informers),
  'volumeattributesclass-protection-controller': ({ informers }) => new VacProtectionReconciler(informers),
  'endpointslice-controller': ({ informers }) => new EndpointSliceReconciler(informers),
  'endpoints-controller': ({ informers }) => new EndpointsReconciler(informers),
  'endpointslice-mirroring-controller': (from) =>
    new EndpointSliceMirroringReconciler(from.informers, events(from, 'endpoint-slice-mirroring-controller')),
  'service-cidr-controller': ({ informers, host }) => new ServiceCidrReconciler(informers, host.clock),
  'namespace-controller': ({ informers, api, graph, host, config }) =>
    new NamespaceReconciler(informers, api, graph, host.clock, config.namespaceDeletionGracePeriodMs),
  'serviceaccount-controller': ({ informers }) => new ServiceAccountReconciler(informers),
  'serviceaccount-token-controller': ({ informers, config }) =>
    new ServiceAccountTokenReconciler(informers, config.certificateAuthority, config.serviceAccountKey),
  'legacy-serviceaccount-token-cleaner-controller': ({ informers, host, config }) =>
    new LegacyTokenCleanerReconciler(informers, host.clock, config.legacyTokenCleanUpPeriodMs),
  'bootstrap-signer-controller': ({ informers, host }) => new BootstrapSignerReconciler(informers, host.clock),
  'simulated-certificate-controller': (from) =>
    new SimulatedCertificateReconciler(
      from.informers,
      from.graph,
      events(from, 'simulated-certificate-controller'),
      from.host,
      from.config,
    ),
  'simulated-secret-controller': (from) =>
    new SimulatedSecretReconciler(from.informers, events(from, 'simulated-secret-controller'), from.host.clock),
  'token-cleaner-controller': ({ informers, host }) => new TokenCleanerReconciler(informers, host.clock),
  'root-ca-certificate-publisher-controller': ({ informers, config }) =>
    new RootCaReconciler(informers, config.certificateAuthority),
  'certificatesigningrequest-signing-controller': ({ informers, signingAuthority, host }) =>
    new CertificateSigningReconciler(informers, signingAuthority, host),
  'certificatesigningrequest-approving-controller': ({ informers, host }) =>
    new CertificateApprovingReconciler(informers, host),
  'certificatesigningrequest-cleaner-controller': ({ informers, host }) =>
    new CertificateCleanerReconciler(informers, host),
  'clusterrole-aggregation-controller': ({ informers }) => new ClusterRoleAggregationReconciler(informers),
  'validatingadmissionpolicy-status-controller': (from) =>
    new AdmissionPolicyStatusReconciler(from.informers, from.graph, release(from)),
  'ttl-controller': ({ informers }) => new TtlReconciler(informers),
  'node-ipam-controller': (from) =>
    new NodeIpamReconciler(from.informers, events(from, 'cidrAllocator'), from.config.clusterCidr),
  'node-lifecycle-controller': (from) =>
    new NodeLifecycleReconciler(
      from.informers,
      // One for each node at a start: paced, they would keep a large cluster from settling for many heartbeats.
      new ApiEventRecorder(from.eventApi ?? from.api, from.host, { component: 'node-controller', burstMax: 1_000 }),
      from.host.clock,
      release(from),
      from.metrics,
    ),
  'taint-eviction-controller': (from) =>
    new TaintEvictionReconciler(from.informers, events(from, 'taint-eviction-controller'), from.host.clock),
  'device-taint-eviction-controller': (from) =>
    new DeviceTaintEvictionReconciler(
      from.informers,
      events(from, 'device-taint-eviction-controller'),
      from.host.clock,
      release(from),
    ),
  'garbage-collector-controller': (from) =>
    new GarbageCollectorReconciler(from.graph, events(from, 'garbage-collector-controller')),
  'pod-garbage-collector-controller': ({ informers, host, config }) =>
    new PodGarbageCollectorReconciler(informers, host.clock, config.terminatedPodGcThreshold),
  'kube-apiserver-serving-clustertrustbundle-publisher-controller': ({ informers, config, api }) =>
    new TrustBundleReconciler(informers, config.certificateAuthority, api),
  'podcertificaterequest-cleaner-controller': ({ informers, host }) =>
    new PodCertificateCleanerReconciler(informers, host.clock),
  'podgroup-protection-controller': ({ informers }) => new PodGroupProtectionReconciler(informers),
  'storage-version-migrator-controller': (from) =>
    new StorageVersionMigratorReconciler(from.informers, from.api, from.host.clock, release(from)),
  'storageversion-garbage-collector-controller': ({ informers, host }) =>
    new StorageVersionGcReconciler(informers, host.clock),
};

function events({ api, eventApi = api, host }: ControllerDependencies, component: string): EventRecorder {
  return new ApiEventRecorder(eventApi, host, { component });
}

function release({ config }: ControllerDependencies): KubernetesRelease {
  return KubernetesRelease.of(config);
}
