import { Module } from '@nestjs/common';
import { CONFIG, Manager, provideClass, provideManager, type Token } from '@orrery/service';
import { type IngressConfig, ingressUser } from './ingress-config.ts';
import { IngressController } from './ingress-controller.ts';

const INGRESS_CONFIG: Token<IngressConfig> = CONFIG;

/** The proxies are no providers: `ingresses/` is loaded with the first Ingress, and `gateways/` with the Gateway API's CRDs. */
@Module({
  providers: [
    provideManager(INGRESS_CONFIG, ({ kubeconfig }) => ({ user: ingressUser, kubeconfig })),
    provideClass(IngressController, [INGRESS_CONFIG, Manager]),
  ],
})
export class IngressControllerModule {}
