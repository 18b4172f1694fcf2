import type { ConsumerKey, StreamKey } from './streams.ts';

const infix = '_events_';

export function jetStreamName({ cluster, name }: StreamKey): string {
  return cluster + infix + name;
}

/** The reverse of `jetStreamName`. */
export function streamKeyOf(jetStream: string): StreamKey {
  const at = jetStream.lastIndexOf(infix);
  return { cluster: jetStream.slice(0, at), name: jetStream.slice(at + infix.length) };
}

/** Unlike the registry log, such a stream is no copy of storage. */
export function isEventStream(jetStream: string): boolean {
  return jetStream.includes(infix);
}

/** The launcher takes a sequence there, as text, and responds with the one up to which that stream is on disk. */
export function syncSubject(jetStream: string): string {
  return `_SYNC.${jetStream}`;
}

/** What a client publishes to for each operation on a stream. Both brokers check these against its permissions. */
export const streamSubjects = {
  event: ({ cluster, name }: StreamKey, event: string) => `${cluster}.events.${name}.${event}`,
  stream: (key: StreamKey, verb: string) => `$JS.API.STREAM.${verb}.${jetStreamName(key)}`,
  consumers: (key: StreamKey) => `$JS.API.CONSUMER.LIST.${jetStreamName(key)}`,
  consumer: (key: ConsumerKey, verb: string) => `$JS.API.CONSUMER.${verb}.${jetStreamName(key)}.${key.consumer}`,
  acknowledgements: (key: ConsumerKey) => `$JS.ACK.${jetStreamName(key)}.${key.consumer}.>`,
};

/** `$JS.ACK.<stream>.<consumer>.<deliveries>.<stream sequence>.…` has nine tokens. The longer form has two more in front. */
export function parseAckSubject(subject: string): { attempt: number; sequence: number } {
  const tokens = subject.split('.');
  const [attempt = 1, sequence = 0] = tokens.slice(tokens.length === 9 ? 4 : 6).map(Number);
  return { attempt, sequence };
}

function readerSubjects(key: StreamKey): string[] {
  return [...['INFO', 'MSG.GET'].map((verb) => streamSubjects.stream(key, verb)), syncSubject(jetStreamName(key))];
}

export function producerSubjects(key: StreamKey): string[] {
  const changes = ['CREATE', 'UPDATE', 'PURGE', 'MSG.DELETE'].map((verb) => streamSubjects.stream(key, verb));
  return [...readerSubjects(key), ...changes, streamSubjects.consumers(key), streamSubjects.event(key, '>')];
}

/** A consumer may start before the first producer, so it may create the stream. */
export function consumerSubjects(key: ConsumerKey): string[] {
  const calls = ['DURABLE.CREATE', 'MSG.NEXT'].map((verb) => streamSubjects.consumer(key, verb));
  // With `js_ack_fc_v2`, the domain and the account's hash come first.
  const acks = [streamSubjects.acknowledgements(key), `$JS.ACK.*.*.${jetStreamName(key)}.${key.consumer}.>`];
  return [...readerSubjects(key), streamSubjects.stream(key, 'CREATE'), ...calls, ...acks];
}

/** For `names` and `state`. A permission cannot name a prefix, and the streams of removed services are in no plan. */
export const surveySubjects = ['$JS.API.STREAM.NAMES', '$JS.API.STREAM.INFO.*', '$JS.API.CONSUMER.LIST.*'] as const;
