import { Module } from '@nestjs/common';
import { inNetwork, systemProcesses } from '@orrery/runtime';
import { CONFIG, HOST, Manager, provide, provideManager, type Token, token } from '@orrery/service';
import { HttpPorts } from './health-checks/http-ports.driver.ts';
import { ProxyStatus } from './health-checks/proxy-status.ts';
import type { KubeProxyConfig } from './kube-proxy-config.ts';
import { NodePrograms } from './node-programs/node-programs.ts';
import { Proxier } from './proxier/proxier.ts';
import { ServiceChanges } from './proxier/service-changes.ts';

const PROXY_CONFIG: Token<KubeProxyConfig> = CONFIG;
/** `undefined` in the mode `none`: nothing is started then. */
const PROXIER = token<Proxier | undefined>('PROXIER');

/** The proxier turns changes of Services into the node's rules, and serves health checks and metrics. */
@Module({
  providers: [
    provideManager(PROXY_CONFIG, ({ kubeconfig }) => ({ user: 'system:kube-proxy', kubeconfig })),
    provide(
      ServiceChanges,
      [PROXY_CONFIG, Manager],
      ({ nodeName }, { informers }) => new ServiceChanges(informers, nodeName),
    ),
    provide(
      NodePrograms,
      [PROXY_CONFIG, HOST],
      ({ networkNamespace }, { processes = systemProcesses }) =>
        new NodePrograms(processes, inNetwork(networkNamespace)),
    ),
    provide(
      ProxyStatus,
      [PROXY_CONFIG, HOST, Manager],
      ({ mode }, { clock }, { metrics }) => new ProxyStatus(mode, clock, metrics),
    ),
    provide(
      HttpPorts,
      [PROXY_CONFIG, HOST],
      ({ networkNamespace }, { logger }) => new HttpPorts(networkNamespace, logger),
    ),
    provide(
      PROXIER,
      [PROXY_CONFIG, Manager, ServiceChanges, NodePrograms, ProxyStatus, HttpPorts],
      ({ mode, ...config }, ...parts) => (mode === 'none' ? undefined : new Proxier({ ...config, mode }, ...parts)),
    ),
  ],
})
export class KubeProxyModule {}
