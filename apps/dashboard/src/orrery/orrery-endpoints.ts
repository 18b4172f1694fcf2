import { recentEventsPage, type ShownEvent, shownEventText, surveyEvents } from '@orrery/bus';
import { askOnBus, ChaosError, clusterOnBus } from '@orrery/chaos';
import { createInformers } from '@orrery/client';
import { RemoteOperationLog } from '@orrery/history';
import { statusv1 } from '@orrery/proto';
import { type Milliseconds, plain, plainFields, SystemClock, sleepOrStop } from '@orrery/runtime';
import {
  apiOf,
  type ClusterBus,
  type Context,
  call,
  clusterOf,
  count,
  type FeedContext,
  Frames,
  feed,
  fields,
  historyOf,
  listOf,
  oneOf,
  optional,
  problemOf,
  RequestError,
  text,
} from '../endpoint/index.ts';
import { FaultDesk } from './fault-desk.ts';
import { InstanceMonitor } from './instance-monitor.ts';
import { LivePicture } from './live-picture.ts';
import { pastPicture } from './past-picture.ts';
import type { Picture, PictureQuery, ServiceLog, ServiceLogLine, Writers } from './picture.ts';
import { LiveWriters } from './recent-writes.ts';

const pollInterval: Milliseconds = 1_000;
const writersInterval: Milliseconds = 2_000;
const frameInterval: Milliseconds = 250;
const logLinesMax = 200;
const logLineLengthMax = 2_000;

const query = { node: optional(text), search: optional(text) };
const faultRequest = {
  kind: oneOf('kill', 'pause', 'cut'),
  instance: optional(text),
  node: optional(text),
  duration: optional(text),
};

/** `clusterOf` and `historyOf` admit administrators only. */
export const orreryEndpoints = {
  /** The page sends its `PictureQuery` as input, so that choosing a node does not list all pods again. */
  'orrery.live': feed({}, (_, context: FeedContext<Picture>) => sendPictures(context)),

  'orrery.past': call({ ...query, revision: count }, async ({ revision, ...chosen }, context) =>
    pastPicture(historyOf(context), revision, context.cluster?.units ?? [], chosen),
  ),

  'orrery.log': call({ unit: text }, async ({ unit }, context): Promise<ServiceLog> => {
    const { units, readLog } = clusterOf(context);
    if (!units?.some((one) => one.unit === unit)) throw new RequestError('not-found', `There is no instance ${unit}.`);
    if (!readLog)
      return { lines: [], unavailable: 'Deployed services log to their standard output: use kubectl logs.' };
    return { lines: (await readLog(unit)).slice(-logLinesMax).map(logLineOf) };
  }),

  /** The service decodes them, since only it has its messages. */
  'orrery.events': call({ unit: text }, async ({ unit }, context): Promise<string[]> => {
    const { units, bus, subjects, otherHosts } = clusterOf(context);
    const found = units?.find((one) => one.unit === unit);
    if (!found) throw new RequestError('not-found', `There is no instance ${unit}.`);
    const request = statusv1.StatusRequest.encode({ metricsPath: recentEventsPage }).finish();
    const { data } = await askOnBus(otherHosts ?? bus, subjects.status(found.service, found.instance), request);
    if (!data) throw new RequestError('not-found', `${unit} does not respond with its events.`);
    const events: ShownEvent[] = JSON.parse(statusv1.StatusResponse.decode(data).metrics ?? '[]');
    return events.map((event) => plain(shownEventText(event)).slice(0, logLineLengthMax));
  }),

  'orrery.consumers': call({}, async (_, context) => {
    const { units: instances = [], bus, subjects } = clusterOf(context);
    const { consumers, unreadable } = await surveyEvents({ bus, subjects, instances, timers: context.host.timers });
    return { consumers, unreadable };
  }),

  'orrery.inject': call(faultRequest, async (request, context) =>
    asRequest(sharedOf(context).faults.inject(request, context.session)),
  ),

  'orrery.failPod': call({ namespace: text, pod: text, container: text }, async (aim, context) => {
    const caller = { user: context.session.user, api: apiOf(context).client };
    await clusterOf(context).otherHosts?.refresh();
    await asRequest(sharedOf(context).faults.failPod(aim, caller, context.signal));
  }),

  'orrery.end': call({ units: listOf(text) }, async ({ units }, context) =>
    asRequest(sharedOf(context).faults.end(units)),
  ),
};

interface Shared {
  readonly monitor: InstanceMonitor;
  readonly faults: FaultDesk;
}

const shared = new WeakMap<ClusterBus, Shared>();

/** One for all viewers of a cluster. */
function sharedOf(context: Context): Shared {
  const cluster = clusterOf(context);
  const known = shared.get(cluster);
  if (known) return known;
  const targets = () =>
    (cluster.units ?? [])
      .filter(({ service }) => service !== 'dashboard')
      .map(({ unit, service, instance }) => ({
        ...{ unit, instance },
        service: { name: service, perNode: unit !== instance },
        get ownProcess() {
          return monitor.viewOf({ unit, service, instance }).status?.ownProcess ?? false;
        },
      }));
  const monitor = new InstanceMonitor(cluster, new SystemClock(), context.host.timers);
  const operations = context.history && new RemoteOperationLog(cluster.bus, cluster.subjects, context.host.logger);
  const faults = new FaultDesk({
    ...clusterOnBus(cluster, []),
    operations,
    get instances() {
      return targets();
    },
    ask: (topic, { service, instance }, data) =>
      askOnBus(cluster.otherHosts ?? cluster.bus, cluster.subjects[topic](service.name, instance), data),
  });
  const created = { monitor, faults };
  shared.set(cluster, created);
  return created;
}

async function sendPictures(context: FeedContext<Picture>): Promise<void> {
  const { host, signal } = context;
  const cluster = clusterOf(context);
  const { monitor, faults } = sharedOf(context);
  const informers = createInformers({ api: apiOf(context).client, host: { ...cluster.host, timers: host.timers } });
  const pauseOf = (unit: string) => faults.pauseOf(unit);
  const live = new LivePicture({ planned: () => cluster.units ?? [], monitor, informers, pauseOf });
  const frames = new Frames(context, frameInterval);
  const counter = context.history && new LiveWriters(context.history, host.clock, new SystemClock());
  let chosen: PictureQuery = {};
  let writers: Writers | undefined;
  context.onInput(fields(query), (input) => {
    chosen = input;
    frames.changed();
  });
  // A silent instance, a dead API server or a dead recorder must not hold up the rest of the picture.
  const briefly = (work: Promise<unknown>) => Promise.race([work, sleepOrStop(host.timers, frameInterval, signal)]);
  const repeat = async (interval: Milliseconds, step: () => Promise<unknown>): Promise<void> => {
    while (!signal.aborted) {
      await step();
      frames.changed();
      await sleepOrStop(host.timers, interval, signal);
    }
  };
  const unlessEnded = (error: unknown): void => {
    if (!signal.aborted) host.logger.warn('the orrery is incomplete', { error });
  };
  const poll = () => briefly(Promise.all([cluster.otherHosts?.refresh(), live.poll(chosen)]).catch(unlessEnded));
  try {
    await briefly(informers.start().then(frames.changed, unlessEnded));
    await poll();
    await Promise.all([
      frames.run(() => live.compose(chosen, writers)),
      repeat(pollInterval, poll),
      repeat(writersInterval, async () => {
        writers = await writersNow(counter);
      }),
    ]);
  } finally {
    await informers.stop();
  }
}

/** `undefined` without a recorder that responds. */
async function writersNow(counter: LiveWriters | undefined): Promise<Writers | undefined> {
  try {
    return await counter?.count();
  } catch (error) {
    if (problemOf(error)) return undefined;
    throw error;
  }
}

export function logLineOf(line: Readonly<Record<string, unknown>>): ServiceLogLine {
  const { time = '', level = '', message, unit: _unit, service: _service, instance: _instance, ...others } = line;
  const shown = Object.entries(others).map(([name, value]) => [name, value instanceof Error ? value.message : value]);
  const whole = `${plain(String(message))} ${plainFields(Object.fromEntries(shown))}`.trim();
  return { time: String(time), level: String(level), text: whole.slice(0, logLineLengthMax) };
}

async function asRequest<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw error instanceof ChaosError ? new RequestError('invalid', error.message) : error;
  }
}
