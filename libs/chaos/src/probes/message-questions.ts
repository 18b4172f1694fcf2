import { isRecord } from '@orrery/api/objects';
import { deadLetterStream, type EventSurvey, type ProbeMessage, type ProbeReply } from '@orrery/bus';
import type { Milliseconds } from '@orrery/runtime';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { pollUntil } from '../cluster/poll-until.ts';
import { ChaosError } from '../description/chaos-error.ts';
import type { Probe } from '../description/probe.ts';
import { compileProbe } from '../description/probe-expressions.ts';
import { expressionProblem } from './object-question.ts';
import { failing, ok, type Question, violated } from './question.ts';
import { SelectedObjects } from './selected-objects.ts';

/** An event that takes longer is late. The next attempt goes on waiting for it. */
const handlingTime: Milliseconds = 1_500;
const pollInterval: Milliseconds = 100;

/** Sends a request to a user's service, and checks the response. */
export function requestQuestion(cluster: ChaosCluster, probe: Probe, namespace: string): Question {
  const { expression } = compileProbe(probe);
  const send = sender(cluster, probe, 'request', namespace);
  return {
    claim: `${probe.message} is answered${probe.expression ? `, and ${probe.expression}` : ''}`.slice(0, 200),
    needsAnswer: true,
    ask: async () => {
      const { response, variables } = await send('');
      const problem = expressionProblem(expression, { ...variables, response });
      return problem ? failing(`${problem} for ${JSON.stringify(response)}`) : ok();
    },
  };
}

/** Emits an event, and the next one when its consumers have handled that. `id` is unique to the probe. */
export function eventQuestion(cluster: ChaosCluster, probe: Probe, namespace: string, id: string): Question {
  const { message = '', service } = probe;
  const send = sender(cluster, probe, 'event', namespace);
  let [handled, pending]: [number, number | undefined] = [0, undefined];
  let deadBefore: number | undefined;
  const read = async () =>
    progressOf((await cluster.events?.()) ?? { streams: [], consumers: [], unreadable: [] }, probe);
  return {
    claim: `${service ?? 'each consumer'} handles ${message}`,
    needsAnswer: true,
    ask: async (signal) => {
      deadBefore ??= (await read()).dead;
      pending ??= (await send(`${id}${handled}`)).sequence ?? 0;
      const sequence = pending;
      let progress = await read();
      const behind = () => progress.consumers.filter(({ acknowledged }) => acknowledged < sequence);
      const isHandled = () => progress.consumers.length > 0 && behind().length === 0;
      await pollUntil(cluster, { timeout: handlingTime, interval: pollInterval, signal }, async () => {
        if (!isHandled()) progress = await read();
        return isHandled();
      });
      // A consumer stores a dead letter before it acknowledges the event.
      if ((isHandled() ? await read() : progress).dead > deadBefore)
        return violated(`an event ${message} has become a dead letter`);
      if (progress.consumers.length === 0) return failing(`its stream has no consumer${service ? ` ${service}` : ''}`);
      if (!isHandled())
        return failing(
          `${behind()
            .map(({ name }) => name)
            .join(', ')} has not handled #${sequence}`,
        );
      if (pending === sequence) [handled, pending] = [handled + 1, undefined];
      return ok();
    },
  };
}

/** The consumers that count, and their dead letters of this event. Throws where a stream cannot be read. */
function progressOf(
  { streams, consumers: reports, unreadable: [unread] }: EventSurvey,
  { message = '', service }: Probe,
) {
  if (unread) throw new Error(unread.text);
  const [stream] = message.split('.');
  const counts = ({ name }: { name: string }) =>
    name === (service ?? name) &&
    !reports.some((one) => one.service === name && one.stream === stream && one.state === 'abandoned');
  const consumers = streams.find(({ name }) => name === stream)?.consumers.filter(counts) ?? [];
  const deadOf = (consumer: string) => streams.find(({ name }) => name === deadLetterStream(consumer))?.counts[message];
  return { consumers, dead: consumers.reduce((sum, { name }) => sum + (deadOf(name) ?? 0), 0) };
}

function sender(cluster: ChaosCluster, probe: Probe, kind: ProbeMessage['kind'], namespace: string) {
  const selected = new SelectedObjects(cluster.api, probe, namespace);
  const { dataExpression } = compileProbe(probe);
  return async (id: string): Promise<ProbeReply & { variables: Record<string, unknown> }> => {
    const { variables } = await selected.read();
    const more = dataExpression?.(variables) ?? {};
    if (!isRecord(more)) throw new ChaosError('dataExpression must be a map');
    const reply = await cluster.send({ kind, pattern: probe.message ?? '', data: { ...probe.data, ...more }, id });
    if (reply.mistake !== undefined) throw new ChaosError(reply.mistake);
    return { ...reply, variables };
  };
}
