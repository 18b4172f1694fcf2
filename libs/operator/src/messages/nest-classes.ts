import { BaseRpcExceptionFilter, NatsContext, NatsRecord, RpcException } from '@nestjs/microservices';
import { unpackedHeaders } from '@orrery/bus';
import type { MessageRoles } from './message-roles.ts';

const bundled = { BaseRpcExceptionFilter, NatsContext, NatsRecord, RpcException };
export type NestClasses = typeof bundled;

/** Those of the service's own Nest, which `instanceof` needs. `OwnNest` does not oblige it to pass them. */
export function nestClasses({ nest }: MessageRoles): NestClasses {
  return { ...bundled, ...nest?.microservices };
}

/** A `NatsContext` whose enumerable properties are `fields`. */
export function natsContext(nest: NestClasses, subject: string, metadata: string | undefined, fields: object): object {
  const context = new nest.NatsContext([subject, unpackedHeaders(metadata)]);
  return Object.assign(Object.defineProperty(context, 'args', { enumerable: false }), fields);
}

/** A message, or what `NatsRecordBuilder` has built around one. */
export function recordOf(nest: NestClasses, value: unknown): { readonly data: unknown; readonly headers?: unknown } {
  return value instanceof nest.NatsRecord ? value : { data: value };
}
