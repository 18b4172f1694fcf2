import { catchUpSubject } from '../catch-up/catch-up.ts';
import type { Wire } from '../messaging/wire.ts';
import { STREAM_ADVISORY } from '../nats/nats-log-conventions.ts';
import type { Subjects } from '../subjects.ts';

export type Operation = 'publish' | 'subscribe';

/**
 * The permissions that a cluster needs and this connection lacks. NATS does not list them, so samples are tried: empty messages without a reply
 * subject, for streams and services that do not exist. `token` is unique.
 */
export async function missingPermissions(
  wire: Wire,
  operation: Operation,
  subjects: Subjects,
  token: string,
): Promise<string[]> {
  const needed = Object.entries(samplesOf(subjects, token)[operation]);
  const refused = new Set<string>();
  wire.onRefusal((subject) => refused.add(subject));
  const subscriptions = [];
  for (const subject of needed.flatMap(([, samples]) => samples)) {
    if (operation === 'publish') wire.send(subject, new Uint8Array());
    else subscriptions.push(wire.receive(subject, undefined, () => undefined));
  }
  await wire.flush();
  for (const subscription of subscriptions) subscription.stop();
  // The client library reports refusals asynchronously, and may not have done so by the first flush.
  await wire.flush();
  return needed.filter(([, samples]) => samples.some((one) => refused.has(one))).map(([permission]) => permission);
}

/** By the permission that allows them. */
function samplesOf(subjects: Subjects, token: string): Record<Operation, Record<string, string[]>> {
  const both = {
    [`${subjects.cluster}.>`]: [`${subjects.cluster}.${token}`, subjects.raft(token), subjects.status(token, token)],
    '_INBOX.>': [`_INBOX.${token}.${token}.r.1`],
    '_CATCH_UP.>': [catchUpSubject(subjects.registryLog(), token)],
  };
  const ofStream = ['INFO', 'CREATE', 'UPDATE', 'PURGE', 'DELETE', 'MSG.GET', 'MSG.DELETE'].map(
    (verb) => `STREAM.${verb}.${token}`,
  );
  const ofConsumer = ['DURABLE.CREATE', 'MSG.NEXT', 'DELETE'].map((verb) => `CONSUMER.${verb}.${token}.${token}`);
  const withFilter = `CONSUMER.CREATE.${token}.${token}.${subjects.registryOfAll()}`;
  const calls = ['INFO', 'STREAM.NAMES', ...ofStream, ...ofConsumer, withFilter, `CONSUMER.LIST.${token}`];
  // Newer servers put a domain and an account's hash before the stream and the consumer.
  const consumers = [`${token}.${token}`, `_.${token}.${token}.${token}`];
  return {
    subscribe: { ...both, '$JS.EVENT.ADVISORY.STREAM.>': [STREAM_ADVISORY] },
    publish: {
      ...both,
      '$JS.API.>': calls.map((call) => `$JS.API.${call}`),
      '$JS.ACK.>': consumers.map((consumer) => `$JS.ACK.${consumer}.1.1.1.1.0`),
      '$JS.FC.>': consumers.map((consumer) => `$JS.FC.${consumer}.1`),
    },
  };
}
