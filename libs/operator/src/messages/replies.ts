/** The formats of responses and errors between a `MessageClient` and a `MessageServer`, either of which may be of Orrery 0.3. */
import { type HandlerFailure, RemoteError } from '@orrery/bus';
import type { MessageType } from './define-messages.ts';
import type { NestClasses } from './nest-classes.ts';

/** A chunk of a streamed reply begins with one of these, which no protobuf message does. Orrery 0.3 sends one bare message. */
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
    if (nullMark.equals(chunk)) yield null;
    else if (valueMark.equals(chunk.subarray(0, valueMark.length))) yield type.decode(chunk.subarray(valueMark.length));
    else return yield type.decode(chunk);
  }
}

/** Filters fail with plain objects, and an `RpcException` has no text of its object. Logs and dead letters need one. */
export function readableError(nest: NestClasses, thrown: unknown): Error {
  const held = Object(thrown instanceof nest.RpcException ? thrown.getError() : thrown);
  if ('stack' in held) return held;
  const text = held.message ?? (held instanceof String ? held : JSON.stringify(held, withoutBigInts));
  return new Error(String(text), { cause: thrown });
}

/** What the responder throws. Only a caller that `readsRejections` is sent more than a name and a message. */
export function responderError(
  nest: NestClasses,
  { error, isFiltered }: HandlerFailure,
  { masksErrors, readsRejections }: { readonly masksErrors: boolean; readonly readsRejections: boolean },
): unknown {
  const isExpected = isFiltered || error instanceof nest.RpcException;
  if (!masksErrors && !(isExpected && readsRejections)) return error;
  const reply = isFiltered ? error : defaultReply(nest, error);
  const told = masksErrors ? reply : error;
  const { name = 'Error' } = Object(told);
  const { message } = readableError(nest, told);
  if (!readsRejections) return { name, message };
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

/** For `send`: what Nest delivers. An object also has the fields of a `RemoteError`, hidden, which programs for Orrery 0.3 read. */
export function observableError(error: unknown): unknown {
  if (!isRejection(error)) return error;
  const remote = promiseError(error) as RemoteError;
  const { cause: reply, name, subject, remoteName, remoteMessage } = remote;
  if (!reply || typeof reply !== 'object') return reply || remote;
  const hidden = { name, subject, remoteName, remoteMessage, toString: () => String(remote) };
  for (const [key, value] of Object.entries(hidden))
    if (!Object.hasOwn(reply, key)) Object.defineProperty(reply, key, { value, writable: true, configurable: true });
  return reply;
}

/** The bus cuts a message that is too long for it. */
function isRejection(error: unknown): error is RemoteError {
  if (!(error instanceof RemoteError) || error.remoteName !== rejectionName) return false;
  try {
    return Boolean(JSON.parse(error.remoteMessage));
  } catch {
    return false;
  }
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
