import { Module } from '@nestjs/common';
import { inNetwork, systemProcesses } from '@orrery/runtime';
import { CONFIG, HOST, Manager, probeProcess, provide, provideManager, type Token, token } from '@orrery/service';
import { Announcer } from './announcements/announcer.ts';
import { HttpPorts } from './health-checks/http-ports.driver.ts';
import { ProxyStatus } from './health-checks/proxy-status.ts';
import type { KubeProxyConfig } from './kube-proxy-config.ts';
import { NodePrograms } from './node-programs/node-programs.ts';
import { Proxier } from './proxier/proxier.ts';
import { ServiceChanges } from './proxier/service-changes.ts';
import { ServerEndpoints } from './server-endpoints/server-endpoints.ts';

const PROXY_CONFIG: Token<KubeProxyConfig> = CONFIG;
/** `undefined` in the mode `none`: nothing is started then. */
const PROXIER = token<Proxier | undefined>('PROXIER');
/** Only with `announcedCidr`. */
const ANNOUNCER = token<Announcer | undefined>('ANNOUNCER');

/** The proxier turns changes of Services into the node's rules, and serves health checks and metrics. */
@Module({
  providers: [
    provideManager(PROXY_CONFIG, ({ kubeconfig }) => ({ user: 'system:kube-proxy', kubeconfig })),
    provide(ServerEndpoints, [HOST], (host) => new ServerEndpoints(host, probeProcess)),
    provide(
      ServiceChanges,
      [PROXY_CONFIG, Manager, ServerEndpoints],
      ({ nodeName }, { informers }, servers) => new ServiceChanges(informers, nodeName, servers),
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
      ANNOUNCER,
      [PROXY_CONFIG, Manager, HOST, ServiceChanges, NodePrograms],
      ({ announcedCidr: cidr, announcesWithoutQuorum }, { informers }, ...parts) =>
        cidr ? new Announcer({ cidr, needsQuorum: !announcesWithoutQuorum }, informers, ...parts) : undefined,
    ),
    provide(
      PROXIER,
      [PROXY_CONFIG, Manager, ServiceChanges, NodePrograms, ProxyStatus, HttpPorts, ANNOUNCER],
      ({ mode, ...config }, ...parts) => (mode === 'none' ? undefined : new Proxier({ ...config, mode }, ...parts)),
    ),
  ],
})
export class KubeProxyModule {}
