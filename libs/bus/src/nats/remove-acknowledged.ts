import { jetStreamName, streamSubjects } from '../streams/stream-subjects.ts';
import type { StreamKey } from '../streams/streams.ts';
import { isJetStreamError, type JetStreamApi } from './jet-stream-api.ts';
import type { ConsumerList } from './nats-stream-state.ts';

/** An emit waits for no more deletions than these before it tries again. */
const deletionsMax = 500;

interface Removal {
  /** The consumer that is furthest behind. */
  readonly slowest: string | undefined;
  /** Another call would remove more. */
  readonly hasMore?: boolean;
}

/** Makes room in a stream of users' events, by removing those that all its consumers have acknowledged. */
export async function removeAcknowledged(api: JetStreamApi, key: StreamKey, serverVersion: string): Promise<Removal> {
  const { consumers, missing } = await api.call<ConsumerList>(streamSubjects.consumers(key));
  if (missing?.length) return { slowest: missing[0] };
  // During an election, two servers may respond for one consumer, and that ends the list before it is complete.
  if (new Set(consumers?.map(({ name }) => name)).size < (consumers?.length ?? 0))
    throw new Error(`the consumers of ${key.name} are electing leaders`);
  const [consumer] = (consumers ?? []).toSorted((a, b) => a.ack_floor.stream_seq - b.ack_floor.stream_seq);
  const [stream, slowest, last] = [jetStreamName(key), consumer?.name, consumer?.ack_floor.stream_seq];
  // A purge up to 1 would remove everything.
  if (!last) return { slowest };
  // At a purge, 2.9 forgets the events that wait for a retry. After a crash its replicas repeat the purge, up to the stream's end.
  if (serverVersion.startsWith('2.9.')) return { slowest, hasMore: await deleteOldest(api, stream, last) };
  await api.purge(stream, last + 1);
  return { slowest };
}

/** One by one, so that a lost request leaves no gap. Returns whether it has stopped before `last`. */
async function deleteOldest(api: JetStreamApi, stream: string, last: number): Promise<boolean> {
  const { first_seq: first, messages } = (await api.streamInfo(stream)).state;
  // The recent events stay: a repair needs them if the replicas turn out to differ.
  const count = Math.min(deletionsMax, Math.ceil(messages / 4));
  for (let sequence = first; sequence <= Math.min(last, first + count - 1); sequence++) {
    await api.deleteMessage(stream, sequence).catch((error: unknown) => {
      // Another producer was faster.
      if (!isJetStreamError(error, 'sequenceNotFound') && !isJetStreamError(error, 'deleteFailed')) throw error;
    });
  }
  const next = (await api.streamInfo(stream)).state.first_seq;
  return first < next && next <= last;
}
