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
  /** For the data of probes. */
  fromJSON?(json: unknown): T;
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
  /** By key, a second pattern for decorators, `emit` and `send`, such as `{ cmd: 'sum' }` or `'user_created'`. */
  readonly aliases?: Readonly<Record<string, string | number | object>>;
}

export const streamBytesDefault = 64 * 1024 ** 2;

/** Declares events and requests, for the options `emits`, `consumes`, `calls` and `answers` of `operatorService`. */
export function defineMessages<
  const Name extends string,
  Events extends EventTypes = None,
  Requests extends RequestTypes = None,
>(options: { readonly name: Name } & Partial<Messages<Name, Events, Requests>>): Messages<Name, Events, Requests> {
  checkOptionNames('defineMessages', options, ['name', 'events', 'requests', 'bytesMax', 'aliases']);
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
  const { aliases } = options;
  for (const [key, alias] of Object.entries(aliases ?? {})) {
    if (!Object.hasOwn({ ...events, ...requests }, key))
      throw new DeclarationError(`${name}: aliases has the key ${JSON.stringify(key)}, which is no event or request`);
    if (!['string', 'number', 'object'].includes(typeof alias) || /^(null)?$|(^|\.)[*>](\.|$)/.test(routeOf(alias)))
      throw new DeclarationError(`${name}.${key}: an alias is a string without wildcards, a number or an object`);
  }
  return { name, events, requests, bytesMax, ...(aliases && { aliases }) };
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

/** A pattern as text. As in Nest, the order of an object's keys does not matter. */
export function routeOf(pattern: unknown): string {
  if (typeof pattern !== 'object') return String(pattern);
  const sorted = (value: object) => Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  return JSON.stringify(pattern, (_, value) => (value && typeof value === 'object' ? sorted(value) : value));
}

/** Their routes, by `NAME.KEY`. Throws `DeclarationError` for one that names two messages. */
export function aliasesOf(all: readonly Messages[] = []): Map<string, string> {
  const owners = new Map([...eventsOf(all).keys(), ...requestsOf(all).keys()].map((pattern) => [pattern, pattern]));
  const routes = all.flatMap(({ name, aliases = {} }) =>
    Object.entries(aliases).map(([key, alias]) => [`${name}.${key}`, routeOf(alias)] as const),
  );
  for (const [pattern, route] of routes) {
    const owner = owners.get(route) ?? pattern;
    if (owner !== pattern) throw new DeclarationError(`${route} is a pattern of both ${owner} and ${pattern}`);
    owners.set(route, pattern);
  }
  return new Map(routes);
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
