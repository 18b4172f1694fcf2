import { releaseChoiceOf } from '@orrery/api/objects';
import {
  frontProxyName,
  inEachFamily,
  kindApiPort,
  type PlannedCluster,
  plannedBindAddress,
  plannedRunChecks,
} from '@orrery/service';
import type { ApiServerConfig } from './api-server-config.ts';

/** The settings of the API server of a planned cluster, but for what a person may choose. */
export function apiServerSettings(cluster: PlannedCluster): ApiServerConfig {
  const {
    apiPort,
    certificates,
    network,
    apiRights,
    addOns,
    runStrict,
    simulatedBackends: chosen = addOns ? 'auto' : undefined,
  } = cluster;
  const simulatedBackends = chosen === 'auto' && runStrict === false ? 'healthy' : chosen;
  const { certificate: certificateAuthority } = certificates.authority;
  const runChecks = plannedRunChecks(cluster);
  // Such a failure advises a SimulatedPodRule.
  const mayFailPods = runChecks === 'strict' && cluster.nodes.length > 0;
  return {
    ...releaseChoiceOf(cluster),
    https: {
      bindAddress: plannedBindAddress(cluster),
      port: apiPort,
      ...(cluster.hasKindNetwork &&
        apiPort !== kindApiPort && {
          endpoint: { port: kindApiPort, ...(cluster.containers === 'runc' && { bindAddress: network.gatewayIp }) },
        }),
      ...certificates.apiserver,
      clientCertificateAuthority: certificateAuthority,
    },
    // Also where pods are simulated and reach nothing: the API takes no loopback address for an endpoint.
    advertiseAddress: network.gatewayIp,
    ...(cluster.serverNumber !== undefined && { endpointReconciler: 'lease', hasPeerServers: true }),
    ...(cluster.containers === 'simulated' && { simulatedPodCidr: inEachFamily(network, 'clusterCidr').join() }),
    ...(simulatedBackends && { simulatedBackends }),
    ...(cluster.containers === 'simulated' && (addOns || mayFailPods) && { installsPodRules: true }),
    ...(cluster.containers === 'simulated' && { marksOperators: runChecks !== 'off' }),
    ...(cluster.controlApi && { controlApi: true }),
    serviceAccount: {
      privateKey: certificates.serviceAccountKey,
      issuer: 'https://kubernetes.default.svc.cluster.local',
    },
    serviceCidr: inEachFamily(network, 'serviceCidr').join(),
    nodePortRange: { from: 30_000, to: 32_767 },
    kubelet: { ...certificates.apiserverToKubelet, certificateAuthority },
    proxyClient: {
      ...certificates.frontProxy,
      certificateAuthority: certificates.frontProxyAuthority.certificate,
      commonName: frontProxyName,
    },
    certificateAuthority,
    componentRights: apiRights,
  };
}
