import type { DynamicModule } from '@nestjs/common';
import { clusterSource } from '@orrery/client';
import { contextProviders, metricsServerUser, type ServiceContext } from '@orrery/service';
import { MetricsServer } from './metrics-server.ts';
import type { MetricsServerConfig } from './metrics-server-config.ts';

class MetricsServerModule {}

export function metricsServerModule(config: MetricsServerConfig, context: ServiceContext): DynamicModule {
  const server = {
    provide: MetricsServer,
    useFactory: () => new MetricsServer(config, clusterSource(context, metricsServerUser, config.kubeconfig)),
  };
  return { module: MetricsServerModule, providers: [...contextProviders(config, context), server] };
}
