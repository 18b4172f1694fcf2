import { KubernetesRelease } from '@orrery/api';
import type { Clock } from '@orrery/runtime';
import { ZPages } from '@orrery/service';
import type { ApiServerConfig } from '../config/api-server-config.ts';

export function serverZPages(config: ApiServerConfig, clock: Clock): ZPages {
  const { https, nodePortRange, featureGates = {} } = config;
  const flags = {
    'advertise-address': config.advertiseAddress,
    'bind-address': https?.bindAddress,
    'feature-gates': Object.entries(featureGates)
      .map((gate) => gate.join('='))
      .join(),
    'secure-port': https?.port,
    'service-account-issuer': config.serviceAccount.issuer,
    'service-cluster-ip-range': config.serviceCidr,
    'service-node-port-range': `${nodePortRange.from}-${nodePortRange.to}`,
  };
  const paths = ['/healthz', '/livez', '/metrics', '/readyz', '/version'];
  return new ZPages({ name: 'kube-apiserver', release: KubernetesRelease.of(config), paths, flags }, clock);
}
