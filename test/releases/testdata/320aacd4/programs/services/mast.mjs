import { Inject } from '@nestjs/common';
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { defineKind, defineOperator, field, Reconciler } from 'orrery/controller';
import { CLIENT, operatorService } from 'orrery/nest';
import { Signals } from './signals.mjs';

const Flag = defineKind({
  group: 'example.org',
  kind: 'Flag',
  spec: { text: field.string() },
  status: { isHoisted: field.boolean() },
});

/** For a test in the same process. */
export const clients = [];

class FlagReconciler {
  constructor(client) {
    this.client = client;
    clients.push(client);
  }

  async sync({ spec, status }, { setStatus }) {
    if (!status?.isHoisted) await this.client.emitAsync('signals.hoisted', spec);
    setStatus({ isHoisted: true });
  }
}
Inject(CLIENT)(FlagReconciler, undefined, 0);
Reconciler({ for: Flag })(FlagReconciler);

export default operatorService(defineOperator({ name: 'mast', reconcilers: [FlagReconciler] }), {
  nest: { core, microservices },
  emits: [Signals],
  calls: [Signals],
  requestTimeoutMs: 20_000,
});
