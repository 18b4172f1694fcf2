import { Inject } from '@nestjs/common';
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { defineKind, defineOperator, field, Reconciler, Webhook } from 'orrery/controller';
import { CLIENT, operatorService } from 'orrery/nest';
import { Cargo } from './cargo.mjs';

export const Landing = defineKind({
  group: 'example.org',
  kind: 'Landing',
  spec: { tons: field.integer() },
  status: { isReported: field.boolean(), gross: field.integer() },
});

/** Emits each Landing. For the one named `weighed`, it sends a request instead. */
class LandingReconciler {
  constructor(client) {
    this.client = client;
  }

  async sync({ metadata, spec, status }, { setStatus }) {
    if (metadata.name === 'weighed') return setStatus({ gross: (await this.client.sendAsync('cargo.gross', spec)).tons });
    if (!status?.isReported)
      await new Promise((complete, error) => this.client.emit('cargo.landed', spec).subscribe({ complete, error }));
    setStatus({ isReported: true });
  }
}
Inject(CLIENT)(LandingReconciler, undefined, 0);
Reconciler({ for: Landing })(LandingReconciler);

class LandingWebhook {
  mutate(landing) {
    landing.metadata.labels = { quay: 'east' };
  }
}
Webhook({ for: Landing })(LandingWebhook);

const roles = { nest: { core, microservices }, emits: [Cargo], calls: [Cargo] };
const reconcilers = [LandingReconciler];
export const withoutWebhook = operatorService(defineOperator({ name: 'quay', reconcilers }), roles);
export default operatorService(defineOperator({ name: 'quay', reconcilers, webhooks: [LandingWebhook] }), roles);
