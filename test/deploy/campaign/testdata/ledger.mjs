/** Keeps a ConfigMap for each event that it has handled. */
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { ConfigMap } from 'orrery/api';
import { BusApiClient } from 'orrery/client';
import { defineOperator } from 'orrery/controller';
import { BUS, HOST, operatorService, SUBJECTS } from 'orrery/nest';
import { Orders } from './orders.mjs';

class Ledger {
  constructor(bus, subjects, { timers }) {
    this.api = new BusApiClient(bus, subjects, 'operator:ledger', { timers, fieldManager: 'ledger' });
  }

  async placed({ id }) {
    await this.api.patch(ConfigMap, { namespace: 'handled', name: id }, { type: 'apply', body: {} });
  }
}
Reflect.defineMetadata('design:paramtypes', [BUS, SUBJECTS, HOST], Ledger);
microservices.EventPattern('orders.placed')(Ledger.prototype, 'placed', { value: Ledger.prototype.placed });

export default operatorService(defineOperator({ name: 'ledger' }), {
  nest: { core, microservices },
  controllers: [Ledger],
  consumes: [Orders],
});
