import type { Bus, LogEntry } from '@orrery/bus';
import { type AnyService, services } from '@orrery/cluster';
import { apiv1 } from '@orrery/proto';
import type { ServiceContext } from '@orrery/service';
import type { TestClusterOptions, TestServiceName } from '@orrery/testing';

/** Options for a cluster in which one of Orrery's services is replaced by a variant of itself. */
export function replaced(
  name: TestServiceName,
  change: (service: AnyService) => Partial<AnyService>,
): TestClusterOptions {
  const service: AnyService = services[name];
  const others = (Object.keys(services) as TestServiceName[]).filter((other) => other !== name);
  return { services: others, moreServices: [{ ...service, ...change(service) }] };
}

/** The real service, with a defect between itself and the world. */
export function sabotaged(
  name: TestServiceName,
  defect: (context: ServiceContext) => ServiceContext,
): TestClusterOptions {
  return replaced(name, (service) => ({ module: (config, context) => service.module(config, defect(context)) }));
}

/** Never asks the API again after a request has gone unanswered. */
export function givesUpAfterSilence(context: ServiceContext): ServiceContext {
  let hasGivenUp = false;
  const requestMany: Bus['requestMany'] = async function* (...request) {
    if (hasGivenUp) throw new Error('given up');
    try {
      yield* context.bus.requestMany(...request);
    } catch (error) {
      hasGivenUp = true;
      throw error;
    }
  };
  return { ...context, bus: { ...context.bus, requestMany } };
}

/** Never sends a request again that the API has failed, but for those that keep its Lease. */
export function neverRetries(context: ServiceContext): ServiceContext {
  const failed = new Set<string>();
  const requestMany: Bus['requestMany'] = async function* (subject, data, options) {
    const { method, path } = apiv1.Request.decode(data);
    if (failed.has(method + path)) throw new Error('not again');
    for await (const chunk of context.bus.requestMany(subject, data, options)) {
      if (apiv1.ResponseChunk.decode(chunk).status === 500 && !path.includes('/leases')) failed.add(method + path);
      yield chunk;
    }
  };
  return { ...context, bus: { ...context.bus, requestMany } };
}

/** Passes over changes of pods that are more than five seconds old when they come. */
export function dropsLateChanges(context: ServiceContext): ServiceContext {
  const isLate = ({ data }: LogEntry): boolean => {
    const [, created = ''] = /"creationTimestamp":"([^"]+)"/.exec(Buffer.from(data).toString()) ?? [];
    return context.host.clock.now() - Date.parse(created) > 5_000;
  };
  const log: Bus['log'] = async (...wanted) => {
    const real = await context.bus.log(...wanted);
    return {
      ...real,
      follow: async function* (options) {
        for await (const entry of real.follow(options)) if (!isLate(entry)) yield entry;
      },
    };
  };
  return { ...context, bus: { ...context.bus, log } };
}

/** Acknowledges what it has only handed to the operating system. */
export function skipsSync(context: ServiceContext): ServiceContext {
  const { disk } = context.host;
  const open = async (path: string) => {
    const file = await disk.open(path);
    const writeDurably = async (offset: number, data: Uint8Array): Promise<void> => {
      await file.truncate(offset);
      await file.append(data);
    };
    return Object.assign(Object.create(file), {
      writeDurably,
      sync: async () => undefined,
      allocate: async () => undefined,
    });
  };
  return { ...context, host: { ...context.host, disk: { ...disk, open } } };
}

/** Cannot move a file into the directory `damaged`, so no repair gets beyond its first step. */
export function cannotSetAside(context: ServiceContext): ServiceContext {
  const { disk } = context.host;
  const rename = (from: string, to: string) =>
    to.startsWith('damaged/') ? Promise.reject(new Error('read-only directory')) : disk.rename(from, to);
  return { ...context, host: { ...context.host, disk: { ...disk, rename } } };
}

/** Its stopwatch is a hundred times too slow, so a leader does not notice that its Lease has run out. Only the first instance has the defect. */
export function missesDeadlines(context: ServiceContext): ServiceContext {
  const { clock } = context.host;
  if (!context.instance.endsWith('-1')) return context;
  return {
    ...context,
    host: { ...context.host, clock: { now: () => clock.now(), monotonic: () => clock.monotonic() / 100 } },
  };
}

/** An API server that, once it has been restarted, acknowledges updates of ConfigMaps without storing them. */
export function forgetsAfterRestart(): (context: ServiceContext) => ServiceContext {
  let starts = 0;
  const asDryRun = (data: Uint8Array) => {
    const request = apiv1.Request.decode(data);
    if (request.method !== 'PUT' || !request.path.includes('/configmaps/')) return data;
    return apiv1.Request.encode({ ...request, path: `${request.path.split('?')[0]}?dryRun=All` }).finish();
  };
  return (context) => {
    const serveMany: Bus['serveMany'] = (subject, handler, options) =>
      context.bus.serveMany(
        subject,
        (got, signal) => handler(subject.includes('.api.') ? { ...got, data: asDryRun(got.data) } : got, signal),
        options,
      );
    return starts++ === 0 ? context : { ...context, bus: { ...context.bus, serveMany } };
  };
}
