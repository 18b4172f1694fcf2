import type { DynamicModule } from '@nestjs/common';
import { contextProviders, type ServiceContext } from '@orrery/service';
import { MetricsServer } from './metrics-server.ts';
import type { MetricsServerConfig } from './metrics-server-config.ts';

class MetricsServerModule {}

export function metricsServerModule(config: MetricsServerConfig, context: ServiceContext): DynamicModule {
  const server = { provide: MetricsServer, useFactory: () => new MetricsServer(config, context) };
  return { module: MetricsServerModule, providers: [...contextProviders(config, context), server] };
}
