/** Admits a Secret only when an event with its name is stored, so each acknowledged Secret is an acknowledged event. */
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { Secret } from 'orrery/api';
import { defineOperator, Webhook } from 'orrery/controller';
import { CLIENT, operatorService } from 'orrery/nest';
import { Orders } from './orders.mjs';

class Till {
  constructor(client) {
    this.client = client;
  }

  async validate({ metadata }) {
    await this.client.emitAsync('orders.placed', { id: metadata.name });
  }
}
Webhook({ for: Secret })(Till);
Reflect.defineMetadata('design:paramtypes', [CLIENT], Till);

export default operatorService(defineOperator({ name: 'till', webhooks: [Till] }), {
  nest: { core, microservices },
  emits: [Orders],
});
