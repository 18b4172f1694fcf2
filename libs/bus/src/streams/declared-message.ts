import { errorMessage, type Milliseconds } from '@orrery/runtime';
import type { Bus } from '../bus.ts';
import type { Subjects } from '../subjects.ts';
import { producerSubjects } from './stream-subjects.ts';

/** An event that a service consumes, or a request that it answers, for probes that send one. */
export interface DeclaredMessage {
  readonly kind: 'event' | 'request';
  /** `NAME.KEY`. */
  readonly pattern: string;
  /** From protobuf's JSON. Throws for what the message cannot hold. */
  encode(json: Readonly<Record<string, unknown>>): Uint8Array;
  /** Of a request: the response as JSON. */
  decode?(response: Uint8Array): unknown;
}

/** Plain data. */
export interface ProbeMessage extends Pick<DeclaredMessage, 'kind' | 'pattern'> {
  readonly data: Readonly<Record<string, unknown>>;
  /** Of an event: a repetition with the same id is stored once. */
  readonly id: string;
}

/** `mistake`: no repetition can help. */
export type ProbeReply = { readonly sequence?: number; readonly response?: unknown; readonly mistake?: string };

type Declaring = { readonly messages?: readonly DeclaredMessage[] | undefined };

const timeoutMs: Milliseconds = 3_000;

export function requestSubject(cluster: string, pattern: string): string {
  return `${cluster}.requests.${pattern}`;
}

/** What `sendProbeMessage` publishes to. */
export function probeMessageSubjects(cluster: string, services: readonly Declaring[]): string[] {
  return services
    .flatMap(({ messages = [] }) => messages)
    .flatMap(({ kind, pattern }) => {
      const [name = ''] = pattern.split('.');
      return kind === 'event' ? producerSubjects({ cluster, name }) : [requestSubject(cluster, pattern)];
    });
}

/** Sends it once, as another service would. */
export async function sendProbeMessage(
  { bus, subjects: { cluster } }: { readonly bus: Bus; readonly subjects: Subjects },
  services: readonly Declaring[],
  { kind, pattern, data, id }: ProbeMessage,
): Promise<ProbeReply> {
  const known = services.flatMap(({ messages = [] }) => messages).filter((one) => one.kind === kind);
  const declared = known.find((one) => one.pattern === pattern);
  if (!declared) {
    const patterns = [...new Set(known.map((one) => one.pattern))].join(', ') || 'none';
    return { mistake: `no service ${kind === 'event' ? 'consumes' : 'answers'} "${pattern}"; there are ${patterns}` };
  }
  let bytes: Uint8Array;
  try {
    bytes = declared.encode(data);
  } catch (error) {
    return { mistake: `the data does not fit ${pattern}: ${errorMessage(error)}` };
  }
  if (kind === 'request')
    return { response: declared.decode?.(await bus.request(requestSubject(cluster, pattern), bytes, { timeoutMs })) };
  const [name = '', key = ''] = pattern.split('.');
  return { sequence: await bus.streams?.append({ cluster, name }, key, bytes, id) };
}
