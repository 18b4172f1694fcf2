/** A user's service that emits and consumes events, and records both beside the host's disk. */
import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { defineOperator } from '@orrery/operator';
import { CLIENT, defineMessages, operatorService } from '@orrery/operator/nest';

/** `message Order { string id = 1; }` */
const Order = {
  encode: ({ id }) => ({ finish: () => Buffer.from([0x0a, id.length, ...Buffer.from(id)]) }),
  decode: (data) => ({ id: Buffer.from(data).subarray(2).toString() }),
};
const Orders = defineMessages({ name: 'orders', events: { placed: Order } });
const record = (journal, sequence, id) => appendFileSync(join(homedir(), '..', journal), `${sequence} ${id}\n`);

class Till {
  isStopped = false;

  constructor(client) {
    this.client = client;
  }

  onApplicationBootstrap() {
    for (let emitter = 0; emitter < 4; emitter++) void this.emitAll();
  }

  onModuleDestroy() {
    this.isStopped = true;
  }

  async emitAll() {
    while (!this.isStopped) {
      const id = randomUUID();
      await this.client.emitAsync('orders.placed', { id }).then(
        (sequence) => record('acknowledged', sequence, id),
        () => undefined,
      );
      await sleep(Math.random() * 50);
    }
  }

  placed({ id }, { sequence }) {
    record('handled', sequence, id);
  }
}
Reflect.defineMetadata('design:paramtypes', [CLIENT], Till);
microservices.Payload()(Till.prototype, 'placed', 0);
microservices.Ctx()(Till.prototype, 'placed', 1);
microservices.EventPattern('orders.placed')(Till.prototype, 'placed', { value: Till.prototype.placed });

export default operatorService(defineOperator({ name: 'till' }), {
  nest: { core, microservices },
  controllers: [Till],
  emits: [Orders],
  consumes: [Orders],
});
