import { statusv1 } from '@orrery/proto';
import { errorMessage, type Milliseconds, type Timers, unlessAborted, withDeadline } from '@orrery/runtime';
import type { Bus } from '../bus.ts';
import { isUnanswered } from '../bus-errors.ts';
import type { Subjects } from '../subjects.ts';
import { type ConsumerReport, consumerReport, type InstanceActivity } from './consumer-report.ts';
import { deadLetterStream } from './dead-letters.ts';
import { handlersPage } from './running-handlers.ts';
import type { StreamState } from './streams.ts';

export interface SurveyedStream extends StreamState {
  /** The id of the event `first`, which tells the stream from one that has started again. */
  readonly firstId?: string | undefined;
}

/** The users' streams and their consumers at one moment; plain data. */
export interface EventSurvey {
  readonly streams: readonly SurveyedStream[];
  readonly consumers: readonly ConsumerReport[];
  /** What could not be read, as sentences. Without `stream`, not even the list of streams. */
  readonly unreadable: readonly { readonly stream?: string; readonly text: string }[];
}

interface SurveyedCluster {
  readonly bus: Bus;
  readonly subjects: Subjects;
  readonly timers: Timers;
  /** Also reads `firstId`, which takes the permission to read events. */
  readonly identifies?: boolean;
  /** All that are planned, whether they run or not. */
  readonly instances: readonly { readonly service: string; readonly instance: string }[];
}

/** Of each of the three steps. */
const timeoutMs: Milliseconds = 2_000;

/** Backlogs come from the broker, so they include the services that are down or removed. Handlers come from the services. */
export async function surveyEvents(cluster: SurveyedCluster): Promise<EventSurvey> {
  const { streams, unreadable } = await readStreams(cluster);
  const services = [...new Set(streams.flatMap(({ consumers }) => consumers.map(({ name }) => name)))].sort();
  const reports = services.map(async (service) => {
    const own = cluster.instances.filter((one) => one.service === service);
    const instances = await Promise.all(own.map(({ instance }) => askActivity(cluster, service, instance)));
    const dead = streams.find(({ name }) => name === deadLetterStream(service))?.counts ?? {};
    return streams.flatMap(({ name, consumers }) =>
      consumers.filter((one) => one.name === service).map((one) => consumerReport(name, one, dead, instances)),
    );
  });
  return { streams, consumers: (await Promise.all(reports)).flat(), unreadable };
}

async function readStreams({ bus, subjects: { cluster }, timers, identifies }: SurveyedCluster) {
  const unreadable: EventSurvey['unreadable'][number][] = [];
  const read = <T>(work: Promise<T> | undefined, stream?: string) =>
    work &&
    withDeadline(timers, timeoutMs, (signal) => unlessAborted(work, signal)).catch((error: unknown) => {
      const what = stream === undefined ? 'The event streams' : `The stream ${stream}`;
      unreadable.push({ stream, text: `${what} could not be read: ${errorMessage(error)}.` });
      return undefined;
    });
  const stateOf = async (name: string): Promise<SurveyedStream | undefined> => {
    const state = await bus.streams?.state({ cluster, name });
    if (!identifies || !state?.count) return state;
    const oldest = await bus.streams?.peek({ cluster, name }, state.first - 1);
    return { ...state, firstId: oldest?.sequence === state.first ? oldest.id : undefined };
  };
  const names = (await read(bus.streams?.names(cluster))) ?? [];
  const states = await Promise.all(names.sort().map((name) => read(stateOf(name), name)));
  return { streams: states.filter((state) => state !== undefined), unreadable };
}

async function askActivity(
  { bus, subjects }: SurveyedCluster,
  service: string,
  instance: string,
): Promise<InstanceActivity> {
  const request = statusv1.StatusRequest.encode({ metricsPath: handlersPage }).finish();
  try {
    const response = await bus.request(subjects.status(service, instance), request, { timeoutMs });
    const { metrics } = statusv1.StatusResponse.decode(response);
    return metrics === undefined ? 'unreported' : new Map(Object.entries(JSON.parse(metrics)));
  } catch (error) {
    return isUnanswered(error) ? 'down' : 'unreported';
  }
}
