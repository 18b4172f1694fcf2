import {
  deadLetterStream,
  type EventSurvey,
  type Replayed,
  type ReplayRequest,
  replayDeadLetters,
  streamSubjects,
  surveyEvents,
} from '@orrery/bus';
import type { ClusterLauncher } from '@orrery/cluster';
import type { Host } from '@orrery/runtime';
import { AdminStream } from '../../channels/admin/admin-stream.driver.ts';
import type { Server } from '../../data-directory/server-list.ts';

/** The launcher's response to `/event-survey`. */
export async function eventSurvey(
  launcher: ClusterLauncher,
  host: Host,
  identifies = false,
  servers: readonly Server[] = [],
): Promise<EventSurvey> {
  const { bus, subjects, allPlans, streams } = launcher;
  const onServers = servers.flatMap(({ number }) =>
    allPlans
      .filter(({ unit, instance }) => unit === instance)
      .map(({ service }) => ({ service, instance: `${service}-${number}` })),
  );
  const instances =
    servers.length > 0 ? [...onServers, ...allPlans.filter(({ unit, instance }) => unit !== instance)] : allPlans;
  const survey = await surveyEvents({ bus, subjects, instances, identifies, timers: (host.real ?? host).timers });
  // A cluster without events does not mention them while NATS is away.
  return streams.length > 0 ? survey : { ...survey, unreadable: survey.unreadable.filter(({ stream }) => stream) };
}

/** The launcher's response to `orrery events replay`. */
export function replayFeed(
  { bus, subjects, allPlans, streams }: ClusterLauncher,
  request: ReplayRequest,
): AdminStream<Replayed> {
  const services = new Set<string>(allPlans.map(({ service }) => service));
  const consuming = [...services].filter((service) => streams.some(({ name }) => name === deadLetterStream(service)));
  if (!consuming.includes(request.service))
    throw new Error(
      `"${request.service}" is not a service that consumes events; the cluster has ${consuming.join(', ') || 'none'}`,
    );
  return new AdminStream(async (sink) => {
    for await (const replayed of replayDeadLetters(bus, subjects, request)) {
      if (sink.signal.aborted) return;
      sink.send(replayed);
      await sink.drained();
    }
  });
}

/** The launcher's response to `orrery events delete-consumer`. A service that still consumes the stream would begin again at its oldest event. */
export async function deleteConsumer(
  launcher: ClusterLauncher,
  host: Host,
  service: string,
  stream: string,
): Promise<{ backlog: number }> {
  const { bus, subjects, allPlans } = launcher;
  const { streams, consumers, unreadable } = await eventSurvey(launcher, host);
  const found = streams.find(({ name }) => name === stream)?.consumers.find(({ name }) => name === service);
  if (!found) {
    const known = consumers.map((one) => `${one.service} ${one.stream}`).join(', ') || 'none';
    throw new Error(unreadable[0]?.text ?? `there is no consumer "${service} ${stream}"; the cluster has ${known}`);
  }
  const key = { cluster: subjects.cluster, name: stream, consumer: service };
  const pull = streamSubjects.consumer(key, 'MSG.NEXT');
  if (found.isPulling || allPlans.some(({ definition }) => definition?.rights?.(subjects).publish.includes(pull)))
    throw new Error(
      `${service} still consumes ${stream}; first remove the service, or the stream from its option consumes`,
    );
  await bus.streams?.deleteConsumer(key);
  return { backlog: found.pending + found.unacknowledged };
}
