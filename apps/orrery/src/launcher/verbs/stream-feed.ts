import { isTransient, type ShownEvent, type StoredEvent, shownEvent } from '@orrery/bus';
import type { ClusterLauncher } from '@orrery/cluster';
import { beginsWith } from '@orrery/cluster/basics';
import { type Host, type Milliseconds, sleepOrStop } from '@orrery/runtime';
import { AdminStream } from '../../channels/admin/admin-stream.driver.ts';
import type { EventQuery } from './event-feed.ts';

export type StreamLine = ShownEvent | 'following';

/** A reader has no consumer, which would keep the stream from making room. */
const pollInterval: Milliseconds = 250;
/** For NATS to elect a leader, or to be repaired. */
const retryTimeout: Milliseconds = 30_000;

/** The launcher's response to `orrery events events`. It has loaded the users' services, and so their messages. */
export function streamFeed(
  { bus, subjects: { cluster }, streams }: Pick<ClusterLauncher, 'bus' | 'subjects' | 'streams'>,
  host: Host,
  { pattern, tail, follow }: EventQuery,
): AdminStream<StreamLine> {
  const wanted = streams.filter(({ name }) => beginsWith(`events.${name}`, pattern.split('.', 2).join('.')));
  if (wanted.length === 0)
    throw new Error(
      `no stream has the subject ${pattern}; the services declare ${streams.map(({ name }) => `events.${name}`).join(', ') || 'none'}`,
    );
  return new AdminStream(async (sink) => {
    const positions = new Map<string, number>();
    const { clock, timers } = host.real ?? host;
    const read = async (name: string, count: number): Promise<StoredEvent[]> => {
      for (const deadline = clock.monotonic() + retryTimeout; !sink.signal.aborted;) {
        try {
          return (await bus.streams?.read({ cluster, name }, positions.get(name) ?? 0, count)) ?? [];
        } catch (error) {
          if (!isTransient(error) || clock.monotonic() >= deadline) throw error;
        }
        await sleepOrStop(timers, pollInterval, sink.signal);
      }
      return [];
    };
    const sendLast = async (count: number) => {
      for (const stream of wanted) {
        const { name } = stream;
        for (const stored of await read(name, count || 1)) {
          const event = shownEvent(stream, stored);
          positions.set(name, stored.sequence);
          if (count > 0 && beginsWith(event.subject, pattern)) sink.send(event);
          await sink.drained();
        }
      }
    };
    await sendLast(tail);
    if (follow) sink.send('following');
    while (follow && !sink.signal.aborted) {
      await sendLast(Number.POSITIVE_INFINITY);
      await sleepOrStop(timers, pollInterval, sink.signal);
    }
  });
}
