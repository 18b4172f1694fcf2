import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Controller, Inject } from '@nestjs/common';
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { defineOperator } from 'orrery/controller';
import { HOST, operatorService } from 'orrery/nest';
import { Signals } from './signals.mjs';

/** The one that Nest uses. */
const rxjs = createRequire(import.meta.resolve('@nestjs/core'))('rxjs');
const { Ctx, EventPattern, MessagePattern, Payload, RpcException } = microservices;

class Lookout {
  constructor(host) {
    this.logger = host.logger;
  }

  /** The text is a path, and the handler fails until that file exists. */
  read({ text }, { sequence }) {
    if (!existsSync(text)) throw new Error('too foggy');
    this.logger.info(`read signal ${sequence}`);
  }

  spell({ text }) {
    if (text === 'refused') throw new RpcException({ code: 404, message: 'no such flag' });
    if (text === 'broken') throw new Error('a secret');
    if (text === 'silent') return new Promise(() => {});
    return rxjs.from([...text].map((letter) => ({ text: letter })));
  }
}
const method = (name) => [Lookout.prototype, name, Object.getOwnPropertyDescriptor(Lookout.prototype, name)];
Inject(HOST)(Lookout, undefined, 0);
Payload()(Lookout.prototype, 'read', 0);
Ctx()(Lookout.prototype, 'read', 1);
EventPattern('signals.*')(...method('read'));
MessagePattern({ cmd: 'spell' })(...method('spell'));
Controller()(Lookout);

export default operatorService(defineOperator({ name: 'lookout' }), {
  nest: { core, microservices },
  controllers: [Lookout],
  consumes: [Signals],
  answers: [Signals],
  masksErrors: true,
  delivery: { backoffMs: 100, deliveriesMax: 2 },
});
