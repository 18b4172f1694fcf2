import { deadLetterSuffix } from '@orrery/bus';
import { checkOptionNames, DeclarationError } from '@orrery/controller';

/** A protobuf message, as ts-proto generates it. */
export interface MessageType<T = unknown> {
  /** Writes the wire format. */
  encode(message: T): { finish(): Uint8Array };
  /** Reads the wire format. */
  decode(input: Uint8Array): T;
  /** For `orrery events` and the dashboard. */
  toJSON?(message: T): unknown;
}

type EventTypes = Readonly<Record<string, MessageType>>;
type RequestTypes = Readonly<Record<string, readonly [request: MessageType, response: MessageType]>>;
type None = Record<never, never>;

/** Events and requests that services share. The pattern of each is `NAME.KEY`. */
export interface Messages<
  Name extends string = string,
  Events extends EventTypes = EventTypes,
  Requests extends RequestTypes = RequestTypes,
> {
  /** Also names the stream that stores the events. */
  readonly name: Name;
  /** The message of each event. */
  readonly events: Events;
  /** The messages of each request and of its response. */
  readonly requests: Requests;
  /** The size of the stream. Default 64 MiB. */
  readonly bytesMax: number;
}

export const streamBytesDefault = 64 * 1024 ** 2;

/** Declares events and requests, for the options `emits`, `consumes`, `calls` and `answers` of `operatorService`. */
export function defineMessages<
  const Name extends string,
  Events extends EventTypes = None,
  Requests extends RequestTypes = None,
>(options: { readonly name: Name } & Partial<Messages<Name, Events, Requests>>): Messages<Name, Events, Requests> {
  checkOptionNames('defineMessages', options, ['name', 'events', 'requests', 'bytesMax']);
  const { name, events = {} as Events, requests = {} as Requests, bytesMax = streamBytesDefault } = options;
  if (!/^[a-z][a-z0-9-]{0,62}$/.test(name ?? '') || name.endsWith(deadLetterSuffix))
    throw new DeclarationError(
      `defineMessages: a name has up to 63 lower-case letters, digits and hyphens, and does not end in ${deadLetterSuffix}, unlike ${JSON.stringify(name)}`,
    );
  if (!Number.isSafeInteger(bytesMax) || bytesMax < 1024)
    throw new DeclarationError(`${name}: bytesMax is a whole number of at least 1024`);
  for (const [key, type] of Object.entries(events)) checkEntry(name, key, [type]);
  for (const [key, types] of Object.entries(requests)) {
    checkEntry(name, key, [types?.[0], types?.[1]]);
    if (Object.hasOwn(events, key)) throw new DeclarationError(`${name}.${key} is both an event and a request`);
  }
  return { name, events, requests, bytesMax };
}

function checkEntry(name: string, key: string, types: readonly (MessageType | undefined)[]): void {
  if (!/^[\w-]{1,63}$/.test(key))
    throw new DeclarationError(
      `${name}: a key has up to 63 letters, digits, hyphens and underscores, unlike ${JSON.stringify(key)}`,
    );
  if (types.some((type) => typeof type?.encode !== 'function' || typeof type.decode !== 'function'))
    throw new DeclarationError(
      `${name}.${key} needs ${types.length > 1 ? '[request, response], each ' : ''}a message from ts-proto, with encode and decode`,
    );
}

/** By their patterns. */
export function eventsOf(all: readonly Messages[] = []): Map<string, MessageType> {
  return new Map(
    all.flatMap(({ name, events }) => Object.entries(events).map(([key, type]) => [`${name}.${key}`, type])),
  );
}

/** By their patterns. */
export function requestsOf(all: readonly Messages[] = []): Map<string, RequestTypes[string]> {
  return new Map(
    all.flatMap(({ name, requests }) => Object.entries(requests).map(([key, types]) => [`${name}.${key}`, types])),
  );
}
