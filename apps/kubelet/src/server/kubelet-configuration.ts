import type { KubeletConfig } from '../kubelet-config.ts';

/** What `/configz` answers: the configuration in the fields of upstream's `KubeletConfiguration` that this kubelet has. */
export function kubeletConfiguration(config: KubeletConfig, maxPods: number): object {
  const { https, clusterDomain = 'cluster.local', clusterDns = [], nodeStatusIntervalMs = 10_000 } = config;
  return {
    kubeletconfig: {
      // Upstream's clients read the fields without a kind.
      ...Object.fromEntries(
        Object.entries(config.configuration ?? {}).filter(([name]) => name !== 'kind' && name !== 'apiVersion'),
      ),
      enableServer: https !== undefined,
      ...(https && { address: https.bindAddress, port: https.port }),
      authentication: { x509: {}, webhook: { enabled: true, cacheTTL: '30s' }, anonymous: { enabled: false } },
      authorization: { mode: 'Webhook', webhook: { cacheAuthorizedTTL: '30s', cacheUnauthorizedTTL: '30s' } },
      clusterDomain,
      clusterDNS: clusterDns,
      nodeStatusUpdateFrequency: `${nodeStatusIntervalMs / 1000}s`,
      nodeLeaseDurationSeconds: 40,
      maxPods,
      cgroupDriver: config.configuration?.cgroupDriver ?? 'cgroupfs',
      cpuCFSQuota: true,
      cpuCFSQuotaPeriod: '100ms',
      podLogsDir: config.podLogsFolder,
    },
  };
}
