import { flushCompileCache } from 'node:module';
import { MemoryBroker, NatsBus, type NatsBusOptions, Subjects } from '@orrery/bus';
import { createLogger, FileDisk, type Host, systemHost } from '@orrery/runtime';
import { withHostFacts } from './host-facts.driver.ts';
import { type RunningService, startService } from './running-service.ts';
import type { Service, Startable } from './service.ts';
import { ORRERY_VERSION } from './version.ts';

/** The configuration file of a service that runs as a process of its own. Values may be `$(HOSTNAME)` and `$(ADDRESS)`. */
export interface ServiceFile<Settings> {
  /** First token of all subjects. */
  readonly cluster: string;
  readonly instance: string;
  /** Left out: a bus inside the process, for a service that works on another cluster's API and is asked by nobody. */
  readonly bus?: Pick<NatsBusOptions, 'servers' | 'user' | 'password' | 'tls'>;
  /** The service's own folder, absolute. */
  readonly folder: string;
  readonly logLevel?: 'debug' | 'info' | 'warn' | 'error';
  /** Serves `/livez` and `/readyz` over HTTP on all addresses. Left out: no port. */
  readonly probePort?: number;
  /** The service's own part, as plain data. */
  readonly settings: Settings;
}

/** A service as it stands in a configuration file: `configure` turns plain data into the live objects that the service takes. */
export interface ServiceProcess<Settings, Config> {
  readonly service: Startable<Config>;
  configure(settings: Settings, host: Host): Config | Promise<Config>;
}

/**
 * Runs a service as this process, until SIGTERM or SIGINT. The one argument is the path of a `ServiceFile` as JSON, unless `given` is one. Exits with 0
 * after a clean stop, 1 when the service could not start or broke an invariant, 2 when the configuration cannot be read.
 */
export async function runService<Settings, Config>(
  definition: Service<Config, Settings> | ServiceProcess<Settings, Config>,
  given?: ServiceFile<Settings>,
): Promise<void> {
  const file = given ?? (await readServiceFile<Settings>(process.argv[2]));
  const logger = createLogger({ level: file.logLevel ?? 'info' });
  const host = systemHost({ dataFolder: file.folder, logger });
  process.on('uncaughtException', (error) => {
    logger.error('service crashed', { error });
    process.exit(1);
  });

  let running: RunningService | undefined;
  if (file.probePort !== undefined)
    (await import('./health/probe-port.driver.ts')).serveProbes(file.probePort, () => running?.status());

  const { timers, clock, ids, random } = host;
  const bus = file.bus
    ? await NatsBus.connect({ ...file.bus, timers, clock, ids, random, logger })
    : new MemoryBroker({ timers, logger }).connect();
  const service = 'service' in definition ? definition.service : definition;
  const config = await configured(definition, file.settings, host);
  const context = { host, bus, subjects: new Subjects(file.cluster), instance: file.instance };
  const facts = { processId: process.pid, version: ORRERY_VERSION };
  const stopping = new AbortController();
  const asked = new Promise<void>((resolve) => stopping.signal.addEventListener('abort', () => resolve()));
  for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => stopping.abort());
  running = await startService(service, config, context, facts, stopping.signal).catch((error: unknown) => {
    if (!stopping.signal.aborted) throw error;
    return undefined;
  });
  process.send?.('ready');
  // Now, because a killed process does not leave the next one what it has compiled.
  flushCompileCache();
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

async function readServiceFile<Settings>(path: string | undefined): Promise<ServiceFile<Settings>> {
  if (path === undefined) return refuse('usage: main.js <configuration file>');
  const content = await new FileDisk('').readFile(path);
  if (!content) return refuse(`there is no configuration file ${path}`);
  let file: ServiceFile<Settings>;
  try {
    file = JSON.parse(Buffer.from(content).toString('utf8'), withHostFacts) as ServiceFile<Settings>;
  } catch (error) {
    return refuse(`${path} is not JSON: ${String(error)}`);
  }
  for (const field of ['cluster', 'instance', 'folder', 'settings'] as const) {
    if (file[field] === undefined) return refuse(`${path}: field ${field} is missing`);
  }
  return file;
}

function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}
