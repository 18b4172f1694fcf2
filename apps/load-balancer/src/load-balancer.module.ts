import type { DynamicModule } from '@nestjs/common';
import { BusApiClient, createInformers } from '@orrery/client';
import { contextProviders, type ServiceContext } from '@orrery/service';
import { type LoadBalancerConfig, loadBalancerUser } from './load-balancer-config.ts';
import { LoadBalancers } from './load-balancers.ts';

class LoadBalancerModule {}

function loadBalancers(config: LoadBalancerConfig, { bus, subjects, host }: ServiceContext): LoadBalancers {
  const api = new BusApiClient(bus, subjects, loadBalancerUser, { timers: host.timers });
  return new LoadBalancers(config, api, createInformers({ api, bus, subjects, host }), host);
}

export function loadBalancerModule(config: LoadBalancerConfig, context: ServiceContext): DynamicModule {
  return {
    module: LoadBalancerModule,
    providers: [
      ...contextProviders(config, context),
      { provide: LoadBalancers, useFactory: () => loadBalancers(config, context) },
    ],
  };
}
