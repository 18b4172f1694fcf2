/** Gates that upstream turns on by default in a served version, and what Orrery lacks of them. So are those of `featureGates` with `isStoredOnly`. */
export const missingGates: Readonly<Record<string, string>> = {
  APIServerIdentity: 'API servers have no identity Leases',
  AggregatedDiscoveryRemoveBetaType: 'discovery is still served as v2beta1',
  CPUManagerPolicyBetaOptions: 'cpuManagerPolicyOptions has no effect',
  CPUManagerPolicyOptions: 'cpuManagerPolicyOptions has no effect',
  CRIListStreaming: 'the CRI has no streaming lists',
  CSIMigrationPortworx: 'in-tree Portworx volumes are not mounted',
  CertificateSigningRequestMLDSA: 'ML-DSA keys are not supported',
  ChangeContainerStatusOnKubeletRestart: 'a restart of the kubelet keeps the readiness of containers in every version',
  CustomCPUCFSQuotaPeriod: 'cpuCFSQuotaPeriod has no effect',
  DRAFractionalCapacityRange: "a device's capacity ranges behave as in 1.36",
  DRASchedulerFilterTimeout: 'filterTimeout has no effect',
  DefaultPodSysctls: 'defaultPodSysctls has no effect',
  DisableCPUQuotaWithExclusiveCPUs: 'a container with pinned CPUs keeps its CFS quota',
  HugepageAwareEviction: 'eviction counts huge pages as available memory',
  InPlacePodVerticalScalingMemoryBackedVolumes: 'the size of an emptyDir cannot change',
  KubeProxyNFTablesLocalhostNodePorts: 'with nftables, NodePorts are not served on localhost',
  KubeletPSI: 'statistics lack pressure stall information',
  KubeletPodResourcesDynamicResources: 'there is no PodResources API',
  KubeletPodResourcesGet: 'there is no PodResources API',
  KubeletPodResourcesListUseActivePods: 'there is no PodResources API',
  KubeletSeparateDiskGC: 'there is no separate containerfs',
  MemoryQoS: 'memoryThrottlingFactor has no effect',
  NativeHistograms: 'metrics have only classic histograms, and only the text format',
  NodeLogQuery: 'enableSystemLogQuery has no effect',
  NodeSwap: 'memorySwap has no effect',
  PodCertificateMLDSA: 'ML-DSA keys are not supported',
  PodLevelResourcesFixInitContainerLimits: 'pod-level limits are validated as in 1.37',
  PodsAPI: 'the kubelet has no gRPC API for pods',
  RotateKubeletServerCertificate: 'serverTLSBootstrap has no effect: the serving certificate is always renewed',
  ServiceAccountTokenMLDSA: 'ML-DSA keys are not supported',
  StorageCapacityScoring: "the scheduler does not score by storage capacity, and rejects VolumeBinding's shape",
  StructuredAuthenticationConfigurationEgressSelector: 'egressSelectorType has no effect',
  StructuredAuthenticationConfigurationJWKSMetrics: 'there are no metrics of JWKS fetches',
  SystemdWatchdog: "the kubelet does not notify systemd's watchdog",
  TopologyManagerPolicyBetaOptions: 'topologyManagerPolicyOptions has no effect',
  TopologyManagerPolicyOptions: 'topologyManagerPolicyOptions has no effect',
  UnknownVersionInteroperabilityProxy: 'an API server does not forward requests to a peer of another version',
  WinDSR: 'there are no Windows nodes',
  WinOverlay: 'there are no Windows nodes',
  WindowsCPUAndMemoryAffinity: 'there are no Windows nodes',
  WindowsGracefulNodeShutdown: 'there are no Windows nodes',
};

/** One for each of these fields of a component's configuration that belongs to a missing gate. */
export function missingGateWarnings(fields: readonly string[]): string[] {
  return fields.flatMap((field) => {
    const found = Object.entries(missingGates).findLast(([, lack]) => lack.startsWith(`${field} has no effect`));
    return found ? [`${found[1]} (Orrery lacks the feature gate ${found[0]})`] : [];
  });
}
