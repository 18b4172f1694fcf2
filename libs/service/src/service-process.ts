import { flushCompileCache } from 'node:module';
import { MemoryBroker, NatsBus, Subjects } from '@orrery/bus';
import {
  createLogger,
  type Host,
  Reaper,
  releaseMemoryWhenIdle,
  systemHost,
  systemProcesses,
  useCompilerTiers,
} from '@orrery/runtime';
import { awaitStart, reportToParent } from './await-start.driver.ts';
import { passToImporter } from './import-service.ts';
import { joinAccount } from './join-account.ts';
import { LiveFile } from './live-file.driver.ts';
import { answerRollCalls } from './roll-call.ts';
import { loadCodeOf, type RunningService, startService } from './running-service.ts';
import type { Service, Startable } from './service.ts';
import { serviceFileOfProcess } from './service-file.driver.ts';
import type { ServiceFile } from './service-file.ts';
import { surplusReason, unknownSettings } from './service-file-problems.ts';
import { onUncaughtError } from './uncaught-errors.driver.ts';
import { buildVariable, ORRERY_VERSION } from './version.ts';

export type { ServiceFile } from './service-file.ts';

/** Collecting a larger heap could pause a storage leader for an election timeout. */
const collectedHeapBytesMax = 128 * 1024 ** 2;

/** A service as it stands in a configuration file: `configure` turns plain data into the live objects that the service takes. */
export interface ServiceProcess<Settings, Config> {
  readonly service: Startable<Config>;
  configure(settings: Settings, host: Host): Config | Promise<Config>;
}

/**
 * Runs a service as this process, until SIGTERM or SIGINT. Its `ServiceFile` is `given`, or read as docs/reference/settings.md says. Exits with 0
 * after a clean stop, 1 when the service could not start or broke an invariant, 2 when the configuration cannot be read.
 */
export async function runService<Settings, Config>(
  definition: Service<Config, Settings> | ServiceProcess<Settings, Config>,
  given?: ServiceFile<Settings>,
): Promise<void> {
  // `--service` is loading the calling module, and runs the service itself.
  if (passToImporter(definition)) return new Promise(() => undefined);
  const source = serviceFileOfProcess(given);
  const { file } = source;
  const logger = createLogger({ level: file.logLevel ?? 'info' });
  const host = systemHost({ dataFolder: file.folder, logger, processes: new Reaper().watching(systemProcesses) });
  onUncaughtError(logger, (error) => {
    logger.error('service crashed', { error });
    process.exit(1);
  });

  let running: RunningService | undefined;
  let nats: NatsBus | undefined;
  const isSingle = file.replicaLimit !== undefined && file.replicaLimit.count === undefined;
  if (isSingle) logger.info(`this service does not scale beyond one replica: ${file.replicaLimit?.reason}`);
  if (file.probePort !== undefined) {
    const { serveProbes } = await import('./health/probe-port.driver.ts');
    await serveProbes(
      file.probePort,
      () => running?.status(),
      () => nats?.isRejected === true,
      isSingle ? logger : undefined,
    );
  }
  if (file.metricsPort !== undefined)
    (await import('./metrics/metrics-port.driver.ts')).serveMetrics(file, (path) => running?.metricsPage(path));

  const service = 'service' in definition ? definition.service : definition;
  for (const problem of unknownSettings(service, file)) logger.warn(problem);
  const surplus = surplusReason(file);
  if (surplus) {
    for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => process.exit(0));
    logger.error(surplus);
    return;
  }

  const { timers, clock, ids, random } = host;
  const sharesConsumer = 'follows' in definition && definition.follows === 'everything';
  const subjects = new Subjects(file.cluster);
  const access = file.bus && { ...file.bus, user: file.bus.user ?? service.name, timers, clock, ids, random, logger };
  if (access && file.accountOwner && !(await joinAccount(access, subjects, file.accountOwner))) process.exit(1);
  const live = new LiveFile(source, logger);
  nats = access && (await NatsBus.connect({ ...access, sharesConsumer, currentLogin: () => live.read().bus }));
  const bus = nats ?? new MemoryBroker({ timers, logger }).connect();
  await awaitStart(() => loadCodeOf(service.module));
  const config = await configured(definition, file.settings, host);
  const context = { host, bus, subjects, instance: file.instance, address: file.address };
  const facts = {
    processId: process.pid,
    version: ORRERY_VERSION,
    build: process.env[buildVariable],
    ownProcess: true,
  };
  const stopping = new AbortController();
  const asked = new Promise<void>((resolve) => stopping.signal.addEventListener('abort', () => resolve()));
  for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => stopping.abort());
  if (file.bus?.user === service.name) await answerRollCalls(context, service.name);
  running = await startService(service, config, context, facts, stopping.signal).catch((error: unknown) => {
    if (!stopping.signal.aborted) throw error;
    return undefined;
  });
  if (running) reportToParent('ready');
  live.watch((settings) => running?.renew(settings));
  // Now, because a killed process does not leave the next one what it has compiled.
  flushCompileCache();
  useCompilerTiers();
  releaseMemoryWhenIdle(timers, logger, collectedHeapBytesMax);
  await asked;
  await running?.stop();
  await bus.close();
  process.exit(0);
}

/** The configuration that stands behind plain settings. */
export async function configured<Settings, Config>(
  { configure }: Pick<Service<Config, Settings>, 'configure'>,
  settings: Settings,
  host: Host,
): Promise<Config> {
  return configure ? configure(settings, host) : (settings as unknown as Config);
}
