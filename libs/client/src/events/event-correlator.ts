import type { Draft, Event, ObjectReference } from '@orrery/api/objects';
import { BoundedMap, formatTime, interned, type Milliseconds } from '@orrery/runtime';
import type { EventType } from './event-recorder.ts';

/** One thing to tell. */
export interface Observation {
  readonly object: ObjectReference;
  readonly type: EventType;
  readonly reason: string;
  readonly message: string;
  readonly at: Milliseconds;
}

/** What to send: a new event, or a higher count of one that exists. */
export type EventWrite =
  | { readonly write: 'create'; readonly id: string; readonly event: Draft<Event> }
  | {
      readonly write: 'patch';
      readonly id: string;
      readonly name: string;
      readonly body: object;
      readonly event: Draft<Event>;
    };

/** Objects that are remembered. */
const entriesMax = 4096;
const combined = '(combined)';
/** More different messages than this within the interval become one combined event. */
const similarMax = 10;
const similarInterval: Milliseconds = 600_000;
/** Events of one object and type: a burst, then one every five minutes. */
const burst = 25;
const refillPerMs = 1 / 300_000;

/** Messages of one type and reason. */
interface Group {
  readonly type: EventType;
  readonly reason: string;
  /** Different ones, oldest first. */
  messages: readonly string[];
  lastAt: Milliseconds;
}

/** An Event in the API. */
interface Sent {
  readonly group: Group;
  /** Or `combined`. */
  readonly message: string;
  /** The end of its name. */
  readonly nano: bigint;
  readonly firstAt: Milliseconds;
  count: number;
}

/** What is known of one object, or one container. A kubelet has one for each of its pods, so it holds no text of its own. */
interface Subject {
  tokens: number;
  at: Milliseconds;
  groups: readonly Group[];
  /** At most `burst`, the last used last. */
  sent: readonly Sent[];
}

/** Decides, as upstream's correlator does, which observations become events of their own. Pure but for its bounded memory. */
export class EventCorrelator {
  private readonly subjects = new BoundedMap<string, Subject>(entriesMax);
  /** Each reporter has its own part of a millisecond: two that tell of one object at once do not take the same name. */
  private readonly ownNanos: bigint;
  private lastNano = 0n;

  constructor(
    private readonly component: string,
    private readonly hostName = '',
  ) {
    this.ownNanos = BigInt([...component].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 900_000, 0));
  }

  /** `undefined` where the object has had too many events lately. */
  correlate(observation: Observation): EventWrite | undefined {
    const { object, at } = observation;
    const key = observation.type === 'Warning' ? `${objectId(object)}\nWarning` : objectId(object);
    const subject = this.subjects.useOrCreate(key, () => ({ tokens: burst, at, groups: [], sent: [] }));
    if (!admit(subject, at)) return undefined;
    const group = groupOf(subject, observation);
    const text = interned(observation.message);
    const isCombined = isOneOfMany(group, text, at);
    const message = isCombined ? `(combined from similar events): ${text}` : text;
    const sent = this.sentAs(subject, group, isCombined ? combined : text, at);
    sent.count++;
    const [id, name] = [`${key}\n${sent.nano}`, `${object.name ?? ''}.${sent.nano.toString(16)}`];
    const event = this.eventOf(observation, message, name, formatTime(sent.firstAt), sent.count);
    if (sent.count === 1) return { write: 'create', id, event };
    return { write: 'patch', id, name, body: { count: sent.count, lastTimestamp: formatTime(at), message }, event };
  }

  /** The event behind `id` was not stored: the next one like it is new. */
  forget(id: string): void {
    const cut = id.lastIndexOf('\n');
    const subject = this.subjects.get(id.slice(0, cut));
    if (subject) subject.sent = subject.sent.filter(({ nano }) => String(nano) !== id.slice(cut + 1));
  }

  private sentAs(subject: Subject, group: Group, message: string, at: Milliseconds): Sent {
    const known = subject.sent.find((one) => one.group === group && one.message === message);
    const sent = known ?? { group, message, nano: this.nextNano(at), firstAt: at, count: 0 };
    subject.sent = subject.sent
      .filter((other) => other !== sent)
      .slice(1 - burst)
      .concat(sent);
    return sent;
  }

  private eventOf(
    { object, type, reason, at }: Observation,
    message: string,
    name: string,
    firstTimestamp: string,
    count: number,
  ): Draft<Event> {
    return {
      metadata: {
        name,
        namespace: object.namespace === undefined || object.namespace === '' ? 'default' : object.namespace,
      },
      involvedObject: object,
      reason,
      message,
      source: { component: this.component, ...(this.hostName !== '' && { host: this.hostName }) },
      firstTimestamp,
      lastTimestamp: formatTime(at),
      count,
      type,
      reportingComponent: this.component,
      reportingInstance: this.hostName,
    };
  }

  /** Never twice the same here. */
  private nextNano(at: Milliseconds): bigint {
    const nano = BigInt(Math.trunc(at)) * 1_000_000n + this.ownNanos;
    this.lastNano = nano > this.lastNano ? nano : this.lastNano + 1n;
    return this.lastNano;
  }
}

function admit(subject: Subject, at: Milliseconds): boolean {
  const tokens = Math.min(burst, subject.tokens + (at - subject.at) * refillPerMs);
  subject.tokens = tokens >= 1 ? tokens - 1 : tokens;
  subject.at = at;
  return tokens >= 1;
}

function groupOf(subject: Subject, { type, reason, at }: Observation): Group {
  const known = subject.groups.find((group) => group.type === type && group.reason === reason);
  const group = known ?? { type, reason, messages: [], lastAt: at };
  if (known === undefined) subject.groups = subject.groups.slice(1 - burst).concat(group);
  return group;
}

/** Notes the message. True if it is to be combined with those before. */
function isOneOfMany(group: Group, message: string, at: Milliseconds): boolean {
  if (at - group.lastAt > similarInterval) group.messages = [];
  group.lastAt = at;
  if (!group.messages.includes(message)) group.messages = group.messages.concat(message);
  if (group.messages.length < similarMax) return false;
  group.messages = group.messages.slice(1);
  return true;
}

function objectId({ kind, namespace, name, uid, apiVersion, fieldPath }: ObjectReference): string {
  return [apiVersion, kind, namespace, name, uid, fieldPath].join('/');
}
