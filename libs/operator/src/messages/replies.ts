/** The formats of responses and errors between a `MessageClient` and a `MessageServer`. */

import { type HandlerFailure, RemoteError } from '@orrery/bus';
import { orElse } from '@orrery/runtime';
import type { MessageType } from './define-messages.ts';
import type { NestClasses } from './nest-classes.ts';

/** A chunk of a streamed reply begins with one of these. */
const valueMark = Buffer.from('\0orrery value\0');
const nullMark = Buffer.from('\0orrery null\0');

/** The name of an error whose message is the JSON of a `Rejection`. */
const rejectionName = 'NestRejection';

interface Rejection {
  readonly name: string;
  readonly message: string;
  /** What Nest's own transports deliver. */
  readonly reply: unknown;
}

/** `undefined` where there is nothing to send. */
export function chunkOf(type: MessageType, value: unknown): Uint8Array | undefined {
  try {
    return Buffer.concat([valueMark, type.encode(value).finish()]);
  } catch (error) {
    // A message without fields encodes these two as well.
    if (value === undefined) return undefined;
    if (value === null) return nullMark;
    throw error;
  }
}

export async function* responsesIn(type: MessageType, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<unknown> {
  for await (const chunk of chunks) {
    yield nullMark.equals(chunk) ? null : type.decode(chunk.subarray(valueMark.length));
  }
}

/** Filters fail with plain objects, and an `RpcException` has no text of its object. Logs and dead letters need one. */
export function readableError(nest: NestClasses, thrown: unknown): Error {
  const held = Object(thrown instanceof nest.RpcException ? thrown.getError() : thrown);
  if ('stack' in held) return held;
  const text = held.message ?? (held instanceof String ? held : JSON.stringify(held, withoutBigInts));
  return new Error(String(text), { cause: thrown });
}

/** What the responder throws. */
export function responderError(
  nest: NestClasses,
  { error, isFiltered }: HandlerFailure,
  masksErrors: boolean,
): unknown {
  const isExpected = isFiltered || error instanceof nest.RpcException;
  if (!masksErrors && !isExpected) return error;
  const reply = isFiltered ? error : defaultReply(nest, error);
  const told = masksErrors ? reply : error;
  const { name = 'Error' } = Object(told);
  const { message } = readableError(nest, told);
  return { name: rejectionName, message: JSON.stringify({ name, message, reply } satisfies Rejection, withoutBigInts) };
}

/** For `sendAsync`: an `Error`, whose `cause` is what Nest delivers, and which has its fields. */
export function promiseError(error: unknown): unknown {
  if (!isRejection(error)) return error;
  const { name, message, reply }: Rejection = JSON.parse(error.remoteMessage);
  const remote = new RemoteError(error.subject, name, message);
  const fields = Object.entries(typeof reply === 'object' ? Object(reply) : {}).filter(([key]) => !(key in remote));
  return Object.assign(remote, Object.fromEntries(fields), { cause: reply });
}

/** For `send`: what Nest delivers. */
export function observableError(error: unknown): unknown {
  if (!isRejection(error)) return error;
  const remote = promiseError(error) as RemoteError;
  return remote.cause || remote;
}

/** The bus cuts a message that is too long for it. */
function isRejection(error: unknown): error is RemoteError {
  if (!(error instanceof RemoteError) || error.remoteName !== rejectionName) return false;
  return orElse(() => Boolean(JSON.parse(error.remoteMessage)), false);
}

/** Nest's default filter also logs an unexpected error. */
function defaultReply(nest: NestClasses, exception: unknown): unknown {
  let reply: unknown;
  new nest.BaseRpcExceptionFilter().catch(exception, undefined as never).subscribe({
    error: (error: unknown) => {
      reply = error;
    },
  });
  return reply;
}

function withoutBigInts(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value;
}
