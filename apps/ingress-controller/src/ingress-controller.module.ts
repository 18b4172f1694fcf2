import type { DynamicModule } from '@nestjs/common';
import { clusterSource } from '@orrery/client';
import { contextProviders, type ServiceContext } from '@orrery/service';
import { type IngressConfig, ingressUser } from './ingress-config.ts';
import { IngressController } from './ingress-controller.ts';

class IngressControllerModule {}

export function ingressControllerModule(config: IngressConfig, context: ServiceContext): DynamicModule {
  const controller = {
    provide: IngressController,
    useFactory: () => new IngressController(config, clusterSource(context, ingressUser, config.kubeconfig)),
  };
  return { module: IngressControllerModule, providers: [...contextProviders(config, context), controller] };
}
