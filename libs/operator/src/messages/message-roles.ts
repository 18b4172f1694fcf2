import {
  type BusRights,
  consumerSubjects,
  type DeclaredStream,
  type DeliveryOptions,
  deadLetterStream,
  endsStreamsOf,
  producerSubjects,
  repliesTo,
  requestSubject,
  type StreamHost,
  type Streams,
  withMembers,
} from '@orrery/bus';
import { checkOptionNames, DeclarationError } from '@orrery/controller';
import { invariant, orElse } from '@orrery/runtime';
import type { OwnNest, ServiceContext } from '@orrery/service';
import { eventsOf, type Messages, type MessageType } from './define-messages.ts';
import { plainJson } from './message-json.ts';

/** What a service does with the results of `defineMessages`. */
export interface MessageRoles {
  /** Runs the service on your project's Nest: `{ core, microservices }`. The options below need it. */
  readonly nest?: OwnNest | undefined;
  /** Its `CLIENT` emits their events. */
  readonly emits?: readonly Messages[] | undefined;
  /** Its `@EventPattern` methods get their events, at least once. */
  readonly consumes?: readonly Messages[] | undefined;
  /** Its `CLIENT` sends their requests. */
  readonly calls?: readonly Messages[] | undefined;
  /** Its `@MessagePattern` methods answer their requests. */
  readonly answers?: readonly Messages[] | undefined;
  /** Retries and concurrency for the events that it consumes. */
  readonly delivery?: DeliveryOptions | undefined;
  /** How long its `CLIENT` waits for a response, and `send` for each further one. Default 5,000. */
  readonly requestTimeoutMs?: number | undefined;
  /** As on Nest, its callers get "Internal server error" for an unfiltered exception that is no `RpcException`. Default true; with false they get its name and message. */
  readonly masksErrors?: boolean | undefined;
}

const deliveryLimits = { deliveriesMax: 1_000_000, backoffMs: 3_600_000, ackWaitMs: 3_600_000, concurrency: 256 };

/** The longest delay of a Node timer. */
const requestTimeoutMaxMs = 2 ** 31 - 1;

export function checkRoles(service: string, roles: MessageRoles): void {
  const { nest, delivery = {}, requestTimeoutMs = 1, masksErrors = true, ...lists } = roles;
  if (!Number.isInteger(requestTimeoutMs) || requestTimeoutMs < 1 || requestTimeoutMs > requestTimeoutMaxMs)
    throw new DeclarationError(`${service}: requestTimeoutMs is a whole number from 1 to ${requestTimeoutMaxMs}`);
  if (typeof masksErrors !== 'boolean') throw new DeclarationError(`${service}: masksErrors is true or false`);
  const isUsed = nest !== undefined || Object.values(lists).some(Boolean);
  if (isUsed && !(nest?.core?.NestFactory && nest.microservices?.ClientProxy))
    throw new DeclarationError(
      `${service} needs nest: { core, microservices }, from import * as core from '@nestjs/core' and the same for '@nestjs/microservices'`,
    );
  for (const [option, list = []] of Object.entries(lists))
    if (!Array.isArray(list) || list.some((one) => !one?.bytesMax))
      throw new DeclarationError(`${service}: ${option} is a list of results of defineMessages`);
  checkOptionNames('delivery', delivery, Object.keys(deliveryLimits));
  for (const [option, most] of Object.entries(deliveryLimits)) {
    const value = delivery[option as keyof DeliveryOptions] ?? 1;
    if (!Number.isInteger(value) || value < 1 || value > most)
      throw new DeclarationError(`${service}: delivery.${option} is a whole number from 1 to ${most}`);
  }
}

export function messageRights(cluster: string, service: string, roles: MessageRoles): BusRights {
  const { emits = [], consumes = [], calls = [], answers = [] } = roles;
  const written = [...emits.map(({ name }) => name), ...(consumes.length > 0 ? [deadLetterStream(service)] : [])];
  const requests = ({ name }: Messages) => requestSubject(cluster, `${name}.*`);
  return {
    publish: [
      ...written.flatMap((name) => producerSubjects({ cluster, name })),
      ...consumes.flatMap(({ name }) => consumerSubjects({ cluster, name, consumer: service })),
      // The parts of a long response are acknowledged.
      ...calls.flatMap((one) => [...withMembers(requests(one)), endsStreamsOf()]),
      ...answers.map(() => repliesTo()),
    ],
    subscribe: answers.map(requests).flatMap(withMembers),
  };
}

export function declaredStreamsOf(service: string, { emits = [], consumes = [] }: MessageRoles): DeclaredStream[] {
  const types = eventsOf([...emits, ...consumes]);
  const stream = (name: string, prefix: string): DeclaredStream => ({
    name,
    decode: ({ event, data }) => jsonOf(types.get(prefix + event), data),
  });
  const names = new Set([...emits, ...consumes].map(({ name }) => name));
  return [
    ...[...names].map((name) => stream(name, `${name}.`)),
    ...(consumes.length > 0 ? [stream(deadLetterStream(service), '')] : []),
  ];
}

/** Delivery keeps real time, as NATS does, where the cluster's clock can be paused. */
export function streamAccess({ bus, host }: ServiceContext): [Streams, StreamHost] {
  const { streams } = bus;
  invariant(streams, 'the bus of a cluster has streams');
  return [streams, { ...host, ...host.real }];
}

function jsonOf(type: MessageType | undefined, data: Uint8Array): Record<string, unknown> | undefined {
  return type && orElse(() => plainJson(type.toJSON?.(type.decode(data)) ?? type.decode(data)), undefined);
}
