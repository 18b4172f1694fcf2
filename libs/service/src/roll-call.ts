import { NotPermittedError, subjectToken } from '@orrery/bus';
import { type Milliseconds, sleepOrStop } from '@orrery/runtime';
import type { ServiceContext } from './service.ts';

type Connection = Pick<ServiceContext, 'bus' | 'subjects' | 'host'>;

/** In the place of an instance's name in its status subject. */
const everyInstance = '_all';
/** Nobody knows how many will respond. */
const responseTime: Milliseconds = 1_500;

const inboxOf = (token: string) => `_INBOX.orrery.${subjectToken(token)}.r.names`;

/** Lets `callRoll` find an instance, whose name may be that of a generated pod. */
export async function answerRollCalls({ bus, subjects, instance }: ServiceContext, service: string): Promise<void> {
  await bus
    .subscribe(subjects.status(service, everyInstance), ({ data }) =>
      bus.publish(inboxOf(Buffer.from(data).toString()), Buffer.from(instance)),
    )
    // The users of somebody's own NATS may have narrower permissions.
    .catch((error: unknown) => error instanceof NotPermittedError || Promise.reject(error));
}

/**
 * The instances of a service that respond now, unless they have the `planned` names: then a silent one counts too.
 * For the NATS user `orrery`, and not for services of nodes.
 */
export async function callRoll(
  { bus, subjects, host }: Connection,
  service: string,
  planned: readonly string[],
): Promise<readonly string[]> {
  const confirmed = new AbortController();
  const [token, names] = [host.ids.suffix(12), new Set<string>()];
  const responses = await bus.subscribe(inboxOf(token), ({ data }) => {
    names.add(Buffer.from(data).toString());
    if (planned.some((name) => names.has(name))) confirmed.abort();
  });
  bus.publish(subjects.status(service, everyInstance), Buffer.from(token));
  await sleepOrStop(host.timers, responseTime, confirmed.signal);
  await responses.stop();
  return confirmed.signal.aborted || names.size === 0 ? planned : [...names].sort();
}
