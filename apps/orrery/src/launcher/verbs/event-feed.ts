import { type Log, type LogEntry, openRegistryLog } from '@orrery/bus';
import type { ClusterLauncher, TappedMessage } from '@orrery/cluster';
import { beginsWith, topicOf } from '@orrery/cluster/basics';
import type { Clock, Milliseconds } from '@orrery/runtime';
import { AdminStream, type LineSink } from '../../channels/admin/admin-stream.driver.ts';
import type { Following } from '../../command-line/follow-flags.ts';
import { lastOf } from '../../terminal/last-of.ts';

export interface EventQuery extends Following {
  /** First tokens of the wanted subjects, without the cluster's name. */
  readonly pattern: string;
}

/** A message on its way to `orrery events`, which decodes it: that work stays out of the cluster's process. */
export interface RawEvent extends Omit<TappedMessage, 'data'> {
  readonly seenAt: Milliseconds;
  readonly base64: string;
}

/** `following`: the past has been sent, and nothing new is missed from here on. */
export type FeedLine = RawEvent | 'following';

type Sources = Pick<ClusterLauncher, 'bus' | 'subjects' | 'tap'>;

/** The launcher's answer to `orrery events`. */
export function eventFeed(sources: Sources, clock: Clock, query: EventQuery): AdminStream<FeedLine> {
  return new AdminStream((sink) => feed(sources, clock, query, sink));
}

async function feed(
  { bus, subjects, tap }: Sources,
  clock: Clock,
  { pattern, tail, follow }: EventQuery,
  sink: LineSink<FeedLine>,
): Promise<void> {
  const { signal } = sink;
  // The launcher polls every service's status each second, which would drown the rest.
  const isNoise = (subject: string): boolean =>
    topicOf(pattern) !== 'status' && beginsWith(subject, `${subjects.cluster}.status`);
  const isWanted = ({ subject }: TappedMessage): boolean =>
    beginsWith(subject, `${subjects.cluster}.${pattern}`) && !isNoise(subject);
  const send = (message: TappedMessage): void => {
    // A sign-in carries a user's key, and its reply a token, as does that of a fork.
    if (!isWanted(message) || [subjects.dashboard(), subjects.fork()].includes(message.subject)) return;
    const { subject, data, isReply, user } = message;
    const base64 = Buffer.from(data).toString('base64');
    sink.send({ subject: subject.slice(subjects.cluster.length + 1), isReply, user, seenAt: clock.now(), base64 });
  };
  const log = await openRegistryLog(bus, subjects);
  const last = await log.lastPosition();
  if (tail > 0 && beginsWith('registry', topicOf(pattern))) {
    const takesAll = !pattern.includes('.');
    const after = Math.max(0, (await log.firstPosition()) - 1, takesAll ? last - tail : 0);
    for (const entry of await lastOf(past(log, { after, last }, isWanted, signal), tail)) {
      send(entry);
      await sink.drained();
    }
  }
  if (!follow) return;
  const stopListening = topicOf(pattern) === 'registry' ? undefined : await tap.listen(send);
  try {
    sink.send('following');
    for await (const entry of log.follow({ after: last, signal })) send(entry);
  } finally {
    await stopListening?.();
  }
}

async function* past(
  log: Log,
  { after, last }: { readonly after: number; readonly last: number },
  isWanted: (entry: LogEntry) => boolean,
  signal: AbortSignal,
): AsyncGenerator<LogEntry> {
  if (after >= last) return;
  for await (const entry of log.follow({ after, signal })) {
    if (isWanted(entry)) yield entry;
    if (entry.position >= last) return;
  }
}
