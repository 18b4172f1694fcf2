/** A user's service. Each instance emits events with unique IDs, and the instances share their handling. */
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { PodTemplate } from 'orrery/api';
import { defineOperator, Webhook } from 'orrery/controller';
import { CLIENT, defineMessages, operatorService } from 'orrery/nest';
import { record, repeat } from './journal.mjs';

/** `message Order { string id = 1; }` */
const Order = {
  encode: ({ id }) => ({ finish: () => Buffer.from([0x0a, id.length, ...Buffer.from(id)]) }),
  decode: (data) => ({ id: Buffer.from(data).subarray(2).toString() }),
};
const Orders = defineMessages({ name: 'orders', events: { placed: Order } });

class Ledger {
  stopping = new AbortController();

  constructor(client) {
    this.client = client;
  }

  onApplicationBootstrap() {
    void repeat('events', 200, () => this.place(randomUUID()), this.stopping.signal);
  }

  onModuleDestroy() {
    this.stopping.abort();
  }

  async place(id) {
    await this.client.emitAsync('orders.placed', { id });
    return id;
  }

  placed({ id }) {
    record('handled', 'ok', id);
  }
}
Reflect.defineMetadata('design:paramtypes', [CLIENT], Ledger);
microservices.EventPattern('orders.placed')(Ledger.prototype, 'placed', { value: Ledger.prototype.placed });

/** Names the host that was called. */
class Doorman {
  mutate({ metadata }) {
    metadata.labels = { host: hostname() };
  }
}
Webhook({ for: PodTemplate })(Doorman);

export default operatorService(defineOperator({ name: 'ledger', webhooks: [Doorman] }), {
  nest: { core, microservices },
  controllers: [Ledger],
  emits: [Orders],
  consumes: [Orders],
});
