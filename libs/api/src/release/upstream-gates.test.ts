import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { existsIn, hasReached, kubernetesVersions } from '../version/versioned-fact.ts';
import { type FeatureGate, featureGates } from './feature-gates.ts';
import { missingGates, missingGateWarnings } from './missing-gates.ts';

/** Implemented in every version, without a switch. These two lists are model-labelled. */
const alwaysOn = `
  APIResponseCompression APIServerTracing AllowParsingUserUIDFromCertAuth AllowServiceExternalIPs
  AnonymousAuthConfigurableEndpoints AnyVolumeDataSource AuthorizeNodeWithSelectors AuthorizeWithSelectors
  ContainerCheckpoint DRAResourceClaimGranularStatusAuthorization
  DisableNodeKubeProxyVersion ExecProbeTimeout GracefulNodeShutdown GracefulNodeShutdownBasedOnPodPriority
  HonorPVReclaimPolicy ImageMaximumGCAge JobBackoffLimitPerIndex JobSuccessPolicy KubeProxyIPVS
  KubeletCgroupDriverFromCRI KubeletCrashLoopBackOffMax KubeletFineGrainedAuthz KubeletTracing LogarithmicScaleDown
  KubeletEnsureSecretPulledImages MatchLabelKeysInPodAffinity MemoryManager MultiCIDRServiceAllocator NFTablesProxyMode
  NodeInclusionPolicyInPodTopologySpread OrderedNamespaceDeletion PodDeletionCost PodLifecycleSleepActionAllowZero
  PodReadyToStartContainersCondition PodSchedulingReadiness PortForwardWebsockets PreventStaticPodAPIReferences
  ProcMountType RelaxedDNSSearchValidation RelaxedEnvironmentVariableValidation RemoteRequestHeaderUID
  ResilientWatchCacheInitialization RetryGenerateName SeparateTaintEvictionController
  ServiceAccountNodeAudienceRestriction ServiceAccountTokenJTI ServiceAccountTokenNodeBinding
  ServiceAccountTokenNodeBindingValidation ServiceAccountTokenPodNodeInfo StatefulSetSemanticRevisionComparison
  StorageVersionHash StructuredAuthenticationConfiguration StructuredAuthorizationConfiguration TopologyAwareHints
  TranslateStreamCloseWebsocketRequests UnauthenticatedHTTP2DOSMitigation WebhookRoundTripLoadBalancing
  ExternalServiceAccountTokenSigner KubeletServiceAccountTokenForCredentialProviders ReloadKubeletClientCAFile
  ReloadKubeletServerCertificateFile OpenAPIEnums`;
/** They choose between two ways in which upstream's own code gets the same result. */
const internal = `
  AllocatorPoolBufferCap AtomicFIFO BtreeWatchCache ClientsAllowCARotation ClientsAllowConnectionPool
  ClientsAllowConnectionPoolFailureAvoidance ClientsAllowTLSCacheGC ConcurrentWatchObjectDecode ConsistentGetFromCache
  ConsistentListFromCache DeclarativeValidation DeclarativeValidationBeta DetectCacheInconsistency
  DisableAllocatorDualWrite EtcdRangeStream ExtendWebSocketsToKubelet HPAOptimizedSelectorStore InOrderInformers
  InOrderInformersBatchProcess InformerResourceVersion ListFromCacheSnapshot NFTablesNetlink OpenAPIV2LazyBuild
  OpportunisticBatching PLEGOnDemandRelist SchedulerAsyncPreemption SchedulerPopFromBackoffQ SchedulerPreQueueingHints
  SchedulerQueueingHints SizeBasedListCostEstimate StaleControllerConsistencyDaemonSet StaleControllerConsistencyHPA
  StaleControllerConsistencyJob StaleControllerConsistencyReplicaSet StaleControllerConsistencyStatefulSet
  StorageNamespaceIndex StreamingCollectionEncodingToJSON StreamingCollectionEncodingToProtobuf
  UnlockWhileProcessingFIFO WatchCacheInitializationPostStartHook WatchCacheStallResume WatchFromStorageWithoutPrevKV
  WatchListClient WatchListClientConcurrentDecoding`;

const listed = [
  ...(alwaysOn + internal).trim().split(/\s+/),
  ...Object.keys(missingGates),
  ...Object.keys(featureGates),
];
const rows = readFileSync(new URL('../../facts/gates.txt', import.meta.url), 'utf8')
  .trim()
  .split('\n');
const upstream = new Map(rows.map((row) => [row.split(' ')[0] ?? '', row.split(' ').slice(1)]));

it.each(kubernetesVersions.map((version, at) => ({ version, at })))(
  "$version has upstream's default gates, or lists them as missing",
  ({ version, at }) => {
    const on = [...upstream].filter(([, states]) => /^(on|locked)$/.test(states[at] ?? '')).map(([name]) => name);
    expect(on.length).toBeGreaterThan(80);
    expect(on.filter((name) => listed.filter((one) => one === name).length !== 1)).toEqual([]);
    const differing = Object.entries<FeatureGate>(featureGates).filter(([name, gate]) => {
      const ours = hasReached(version, gate.locked) ? 'locked' : hasReached(version, gate.on) ? 'on' : 'off';
      const theirs = upstream.get(name)?.[at] ?? '-';
      // Upstream deletes a gate some releases after locking it, and one that it gives up.
      if (theirs === '-') return existsIn(gate, version) && ours === 'on';
      return !existsIn(gate, version) || ours !== theirs;
    });
    expect(differing).toEqual([]);
  },
);

it('a setting of a missing gate gets a warning', () => {
  expect(missingGateWarnings(['maxPods', 'memorySwap'])).toEqual([expect.stringContaining('NodeSwap')]);
});
