import { Controller, Inject } from '@nestjs/common';
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { defineOperator } from 'orrery/controller';
import { HOST, operatorService } from 'orrery/nest';
import { Cargo } from './cargo.mjs';

const { Ctx, EventPattern, MessagePattern, Payload } = microservices;

/** For a test in the same process. */
export const deliveries = [];

/** It fails for a crate of 99 tons. */
class Customs {
  constructor(host) {
    this.logger = host.logger;
  }

  clear({ tons }, { pattern, sequence, attempt }) {
    deliveries.push(`${pattern} ${sequence}.${attempt}: ${tons}`);
    if (tons === 99) throw new Error('too heavy');
    this.logger.info(`cleared ${tons} tons as number ${sequence}`);
  }

  gross({ tons }) {
    return { tons: tons + 2 };
  }
}
const method = (name) => [Customs.prototype, name, Object.getOwnPropertyDescriptor(Customs.prototype, name)];
Inject(HOST)(Customs, undefined, 0);
Payload()(Customs.prototype, 'clear', 0);
Ctx()(Customs.prototype, 'clear', 1);
EventPattern('cargo.landed')(...method('clear'));
MessagePattern('cargo.gross')(...method('gross'));
Controller()(Customs);

export default operatorService(defineOperator({ name: 'customs' }), {
  nest: { core, microservices },
  controllers: [Customs],
  consumes: [Cargo],
  answers: [Cargo],
  delivery: { backoffMs: 500, ackWaitMs: 5000, deliveriesMax: 2, concurrency: 1 },
});
