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
import { repeat } from '../status/repeat.ts';
import { FaultDesk } from './fault-desk.ts';
import { brokersOf, hostViews } from './host-views.ts';
import { InstanceMonitor } from './instance-monitor.ts';
import { LivePicture } from './live-picture.ts';
import { pastPicture } from './past-picture.ts';
import type { HostView, Picture, PictureQuery, ServiceLog, ServiceLogLine, Writers } from './picture.ts';
import { LiveWriters } from './recent-writes.ts';
import { type ServiceHealth, serviceHealth } from './service-health.ts';
import { SharedReading } from './shared-reading.ts';

const pollInterval: Milliseconds = 1_000;
const writersInterval: Milliseconds = 2_000;
/** The launcher polls every instance of every host for it. */
const healthPause: Milliseconds = 3_000;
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

  /** It needs neither an API server nor the recorder. Unchanged results are sent too, so that the page notices a frozen dashboard. */
  'orrery.health': feed({}, (_, context: FeedContext<ServiceHealth>) => {
    const { health } = sharedOf(context);
    return repeat(context, pollInterval, async () => context.send(await health.get()));
  }),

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
  readonly health: SharedReading<ServiceHealth>;
  readonly hosts: SharedReading<readonly HostView[]>;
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
  const clock = new SystemClock();
  const monitor = new InstanceMonitor(cluster, clock, context.host.timers);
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
  const health = new SharedReading(() => serviceHealth(cluster, monitor), clock, healthPause);
  let knownHosts: readonly HostView[] = [];
  const readHosts = async () => {
    knownHosts = hostViews(await cluster.launcher?.hosts(), knownHosts, cluster.otherHosts?.units ?? []);
    return knownHosts;
  };
  const created = { monitor, faults, health, hosts: new SharedReading(readHosts, clock, healthPause) };
  shared.set(cluster, created);
  return created;
}

async function sendPictures(context: FeedContext<Picture>): Promise<void> {
  const { host, signal } = context;
  const cluster = clusterOf(context);
  const { monitor, faults, hosts: sharedHosts } = sharedOf(context);
  const informers = createInformers({ api: apiOf(context).client, host: { ...cluster.host, timers: host.timers } });
  const pauseOf = (unit: string) => faults.pauseOf(unit);
  const live = new LivePicture({ planned: () => cluster.units ?? [], monitor, informers, pauseOf });
  const frames = new Frames(context, frameInterval);
  const counter = context.history && new LiveWriters(context.history, host.clock, new SystemClock());
  let chosen: PictureQuery = {};
  let writers: Writers | undefined;
  let hosts: readonly HostView[] = [];
  context.onInput(fields(query), (input) => {
    chosen = input;
    frames.changed();
  });
  // A silent instance, a dead API server or a dead recorder must not hold up the rest of the picture.
  const briefly = (work: Promise<unknown>) => Promise.race([work, sleepOrStop(host.timers, frameInterval, signal)]);
  const refresh = (interval: Milliseconds, step: () => Promise<unknown>) =>
    repeat(context, interval, () => step().then(frames.changed));
  const unlessEnded = (error: unknown): void => {
    if (!signal.aborted) host.logger.warn('the orrery is incomplete', { error });
  };
  const poll = () => briefly(Promise.all([cluster.otherHosts?.refresh(), live.poll(chosen)]).catch(unlessEnded));
  try {
    await briefly(live.start().then(frames.changed, unlessEnded));
    await poll();
    await Promise.all([
      frames.run(() => ({ ...live.compose(chosen, writers), hosts, brokers: brokersOf(hosts) })),
      refresh(pollInterval, poll),
      refresh(pollInterval, async () => {
        hosts = await sharedHosts.get();
      }),
      refresh(writersInterval, async () => {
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
  const shown = Object.entries(others).map(([name, value]) => [name, messageOnly(value)]);
  const whole = `${plain(String(message))} ${plainFields(Object.fromEntries(shown))}`.trim();
  return { time: String(time), level: String(level), text: whole.slice(0, logLineLengthMax) };
}

/** An error, also one that was read from a log file, has a stack that is too long for the panel. */
function messageOnly(value: unknown): unknown {
  const { message, stack } = Object(value);
  return typeof stack === 'string' ? (message ?? stack.split('\n')[0]) : value;
}

async function asRequest<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw error instanceof ChaosError ? new RequestError('invalid', error.message) : error;
  }
}
