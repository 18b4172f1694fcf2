import { Module } from '@nestjs/common';
import { CONFIG, Manager, provideClass, provideManager, type Token } from '@orrery/service';
import { Kubelet } from './kubelet.ts';
import type { KubeletConfig } from './kubelet-config.ts';
import { NodeCaches } from './node-caches.ts';
import { NodeServer } from './node-server.ts';
import { RuntimeConnection } from './runtime-connection.ts';

const KUBELET_CONFIG: Token<KubeletConfig> = CONFIG;

/**
 * One node. The providers are what exists before the container runtime has responded, which may take any time. `Kubelet` then creates what depends on
 * the runtime and the host: `node-parts.ts` for the pod workers, and `run-node.ts` for registration, Lease, eviction and plugins.
 */
@Module({
  providers: [
    provideManager(KUBELET_CONFIG, ({ nodeName, kubeconfig }) => ({
      user: `system:node:${nodeName}`,
      kubeconfig,
      fieldManager: 'kubelet',
    })),
    provideClass(NodeCaches, [KUBELET_CONFIG, Manager]),
    provideClass(RuntimeConnection, [KUBELET_CONFIG, Manager]),
    provideClass(NodeServer, [KUBELET_CONFIG]),
    provideClass(Kubelet, [KUBELET_CONFIG, Manager, NodeCaches, RuntimeConnection, NodeServer]),
  ],
})
export class KubeletModule {}
