import type { DynamicModule } from '@nestjs/common';
import { clusterSource } from '@orrery/client';
import { contextProviders, type ServiceContext } from '@orrery/service';
import type { KubeProxyConfig } from './kube-proxy-config.ts';
import { Proxier } from './proxier/proxier.ts';

class KubeProxyModule {}

/** The proxier, where there are rules to write. */
export function kubeProxyModule(config: KubeProxyConfig, context: ServiceContext): DynamicModule {
  const { mode, kubeconfig } = config;
  const source = () => clusterSource(context, 'system:kube-proxy', kubeconfig);
  return {
    module: KubeProxyModule,
    providers: [
      ...contextProviders(config, context),
      ...(mode === 'none' ? [] : [{ provide: Proxier, useFactory: () => new Proxier({ ...config, mode }, source()) }]),
    ],
  };
}
