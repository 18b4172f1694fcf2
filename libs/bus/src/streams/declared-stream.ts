import type { Failure, StoredEvent } from './streams.ts';

/** A stream that a service emits to or consumes, for those who show its events. */
export interface DeclaredStream {
  readonly name: string;
  /** As JSON; `undefined` for bytes that are no declared message. */
  decode(event: StoredEvent): Record<string, unknown> | undefined;
}

/** An event as `orrery events` and the dashboard show it. */
export interface ShownEvent {
  /** Without the cluster's name. */
  readonly subject: string;
  readonly sequence: number;
  readonly message: Record<string, unknown>;
  readonly failure?: Failure | undefined;
}

/** The page of a service's status with the latest `ShownEvent`s of its streams, as JSON. No metrics port serves it. */
export const recentEventsPage = 'recent events';

export function shownEvent(stream: DeclaredStream, stored: StoredEvent): ShownEvent {
  const message = stream.decode(stored) ?? { base64: Buffer.from(stored.data).toString('base64') };
  return {
    subject: `events.${stream.name}.${stored.event}`,
    sequence: stored.sequence,
    message,
    failure: stored.failure,
  };
}

export function shownEventText({ sequence, subject, message, failure }: ShownEvent): string {
  const cause = failure ? ` (was #${failure.sequence}, failed at ${failure.time}: ${failure.error})` : '';
  return `#${sequence} ${subject} ${JSON.stringify(message)}${cause}`;
}
