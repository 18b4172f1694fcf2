import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { defineOperator } from '@orrery/operator';
import { defineMessages, operatorService } from '@orrery/operator/nest';
import { controlv1 } from '@orrery/proto';
import { HOST } from '@orrery/service';

/** Any message with a text will do. The stream is small, so that it has to make room during a campaign. */
export const Numbers = defineMessages({ name: 'numbers', events: { counted: controlv1.SetLogLevel }, bytesMax: 1 << 20 });

/** A service that appends the number of each event to its file `handled`. It is slow while it has a file `slow`. */
export function consumer(name, options) {
  class Ledger {
    constructor(host) {
      this.host = host;
      this.file = host.disk.open('handled');
    }

    async counted({ level }) {
      if (await this.host.disk.readFile('slow')) await this.host.timers.sleep(1_000);
      await (await this.file).append(Buffer.from(`${level.trim()}\n`));
    }
  }
  Reflect.defineMetadata('design:paramtypes', [HOST], Ledger);
  const method = Object.getOwnPropertyDescriptor(Ledger.prototype, 'counted');
  microservices.EventPattern('numbers.counted')(Ledger.prototype, 'counted', method);
  const roles = { nest: { core, microservices }, controllers: [Ledger], consumes: [Numbers] };
  return operatorService(defineOperator({ name }), { ...roles, ...options });
}
