import type { Duplex } from 'node:stream';
import { type Node, offsetInCidr, parseCidrs } from '@orrery/api';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { ApiServerConfig } from '../config/api-server-config.ts';
import { kubeletAddressOf } from './kubelet-address.ts';
import type { NodeConnection } from './node-connection.driver.ts';

/** The ways to pods to which the host has no route: local binaries, and the pods of deployed nodes. */
export class PodRoutes {
  constructor(
    private readonly cache: ObjectCache,
    private readonly config: Pick<ApiServerConfig, 'localPods' | 'dialsThroughKubelets'>,
    private readonly kubelets: NodeConnection | undefined,
  ) {}

  /** Undefined for all other addresses. */
  to(ip: string, port: number): { connect(signal: AbortSignal): Promise<Duplex> } | undefined {
    const {
      kubelets,
      config: { localPods, dialsThroughKubelets },
    } = this;
    if (localPods?.isLocal(ip)) return { connect: (signal) => localPods.connect(ip, port, signal) };
    const node = dialsThroughKubelets && this.nodeOf(ip);
    if (!node || !kubelets) return undefined;
    return { connect: (signal) => kubelets.dial({ ...kubeletAddressOf(node), simulated: false }, ip, port, signal) };
  }

  private nodeOf(ip: string): Node | undefined {
    const nodes = this.cache
      .resource('', 'nodes')
      .range('')
      .map(({ object }) => object as Node);
    return nodes.find(({ spec }) =>
      spec.podCIDRs?.flatMap((text) => parseCidrs(text)).some((cidr) => offsetInCidr(cidr, ip) !== undefined),
    );
  }
}
