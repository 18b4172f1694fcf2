import { Controller } from '@nestjs/common';
import * as core from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { defineOperator } from '@orrery/operator';
import {
  CLIENT,
  defineMessages,
  type EventContext,
  type MessageClient,
  type OperatorServiceOptions,
  operatorService,
} from '@orrery/operator/nest';

const Job = {
  encode: ({ name }: { name: string }) => ({ finish: () => Buffer.from(name) }),
  decode: (data: Uint8Array) => ({ name: Buffer.from(data).toString() }),
};
const Jobs = defineMessages({ name: 'jobs', events: { queued: Job } });
const NewerJobs = defineMessages({ name: 'jobs', events: { queued: Job, rated: Job } });
const nest = { core, microservices };

export type JobClient = MessageClient<typeof NewerJobs>;

/** The service `boss`, which also emits `jobs.rated`. No worker knows that type. */
export function boss(started: (client: JobClient) => unknown) {
  const useFactory = (client: JobClient) => ({ onApplicationBootstrap: () => started(client) });
  const providers = [{ provide: 'start', inject: [CLIENT], useFactory }];
  return operatorService(defineOperator({ name: 'boss' }), { nest, providers, emits: [NewerJobs] });
}

/** A service that consumes `jobs.queued`. */
export function worker(
  name: string,
  handle: (job: string, context: EventContext) => unknown,
  delivery?: OperatorServiceOptions['delivery'],
) {
  class Worker {
    async queued(job: { name: string }, context: EventContext) {
      await handle(job.name, context);
    }
  }
  // Node loads this file for `--service`, and has no decorator syntax.
  const { prototype } = Worker;
  microservices.Payload()(prototype, 'queued', 0);
  microservices.Ctx()(prototype, 'queued', 1);
  microservices.EventPattern<string>('jobs.queued')(prototype, 'queued', { value: prototype.queued });
  Controller()(Worker);
  return operatorService(defineOperator({ name }), { nest, controllers: [Worker], consumes: [Jobs], delivery });
}
