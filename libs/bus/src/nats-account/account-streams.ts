import type { JetStreamApi } from '../nats/jet-stream-api.ts';
import { jetStreamName } from '../streams/stream-subjects.ts';
import type { Subjects } from '../subjects.ts';

/** The streams that take a cluster's subjects, by name. */
export interface AccountStreams {
  readonly logs: readonly string[];
  readonly events: readonly string[];
  /** Somebody else's, which would store the cluster's requests, and respond to them. */
  readonly foreign: readonly string[];
}

/** A stream is ours by its name and its subjects together. */
export async function accountStreams(api: JetStreamApi, subjects: Subjects): Promise<AccountStreams> {
  const { cluster } = subjects;
  const all = await api.streamNames(`${cluster}.>`);
  const logs = all.filter((name) => new RegExp(`^${subjects.registryLog()}(-[^-]{12})?$`).test(name));
  const events = all.filter((name) => name.startsWith(jetStreamName({ cluster, name: '' })));
  return { logs, events, foreign: all.filter((name) => !logs.includes(name) && !events.includes(name)) };
}
