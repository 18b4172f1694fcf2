import { type BusService, NatsBus, Subjects, sendProbeMessage } from '@orrery/bus';
import { Chaos, type ChaosCluster, ChaosError, clusterOnBus, serviceInstance } from '@orrery/chaos';
import { HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { services, UsageError } from '@orrery/cluster';
import { firstDocumentOf } from '@orrery/cluster/user-files';
import { type History, RemoteHistory, RemoteOperationLog } from '@orrery/history';
import { type Host, hostOverload, type LogFields, type Logger, plain, systemHost } from '@orrery/runtime';
import { callRoll, type ServiceFile } from '@orrery/service';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import {
  acrossHosts,
  instancesOfUnit,
  relayRequest,
  replyOf,
  serviceNamed,
} from '../../channels/hosts/chaos-across-hosts.ts';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { examineCluster } from '../../channels/hosts/examine-cluster.ts';
import type { Call } from '../../command-line/command.ts';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { historyThroughLauncher, operationsThroughLauncher } from '../history/open-history.driver.ts';
import { clusterNow } from '../history/with-history.ts';
import type { reachFlags } from './chaos-flags.ts';

/** `--bus-file`: `cluster` and `bus` as in a service's file, and the names of the instances by service. */
interface BusFile extends Pick<ServiceFile<unknown>, 'cluster' | 'bus'> {
  readonly instances?: Readonly<Record<string, unknown>>;
  /** For each of the user's own services, the subjects that it serves. */
  readonly serves?: Readonly<Record<string, unknown>>;
}

interface Reached {
  readonly cluster: ChaosCluster;
  readonly history: History;
  close(): Promise<void> | void;
}

/** Does `work` on the cluster that the command line means. The first SIGINT or SIGTERM aborts its signal; a second one ends the process. */
export async function withChaos<T>(
  { values, terminal, deployment }: Call<typeof reachFlags>,
  work: (chaos: Chaos, signal: AbortSignal, history: History) => Promise<T>,
): Promise<T> {
  const host = systemHost({ dataFolder: '.', logger: warningsOn(terminal) });
  const file = values['bus-file'];
  const { cluster, history, close } = await (file === undefined
    ? throughLauncher(chosenCluster(values), host)
    : overBus(file, host, deployment));
  for (const { node, problem } of cluster.unreachable ?? [])
    terminal.warn(plain(`the services of ${node} are left out: ${problem}`));
  const diagnose = async (namespace?: string) => {
    const { liveProblems } = await import('../../launcher/live-diagnosis.ts');
    const nowMs = (await cluster.clusterNow?.()) ?? host.clock.now();
    return liveProblems({ history, api: cluster.api, kubeconfig: cluster.kubeconfig, nowMs }, namespace);
  };
  const interrupted = new AbortController();
  const interrupt = (): void => {
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
    interrupted.abort();
  };
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  try {
    return await work(new Chaos({ ...cluster, diagnose, overload: hostOverload }), interrupted.signal, history);
  } finally {
    interrupt();
    await close();
  }
}

async function throughLauncher(place: Cluster, host: Host): Promise<Reached> {
  const { adminSocket, kubeconfig } = place;
  const units = await askAdmin(adminSocket, ['status']);
  const { processes, containers, rootless } = lastOptions(place) ?? {};
  const instances = units.flatMap((unit) => instancesOfUnit(unit, processes === true));
  const api = new HttpApiClient(readKubeconfigFile(kubeconfig), host.timers, { attemptsMax: 1 });
  const ask: ChaosCluster['ask'] = async (topic, to, data) =>
    replyOf(await askAdmin(adminSocket, relayRequest(topic, to, data)));
  const own: ChaosCluster = {
    host,
    api,
    instances,
    kubeconfig,
    ask,
    events: units.some(({ serves }) => serves)
      ? () => askAdmin(adminSocket, ['event-survey', 'identified'])
      : undefined,
    send: (message) => askAdmin(adminSocket, ['probe-message', message]),
    examine: () => examineCluster(place),
    // The rules of a rootless cluster are in a network namespace of its own.
    routesServices: containers === 'runc' && !rootless && units.some(({ service }) => service === 'kube-proxy'),
    operations: operationsThroughLauncher(place, host.logger),
    user: 'kubernetes-admin',
    clusterNow: () => clusterNow(place),
  };
  return {
    cluster: await acrossHosts(own, new ClusterHosts(place.root)),
    history: historyThroughLauncher(place),
    close: () => api.close(),
  };
}

async function overBus(path: string, host: Host, deployment: Call['deployment']): Promise<Reached> {
  const { cluster, bus: access, instances: names, serves } = (firstDocumentOf(path) ?? {}) as Partial<BusFile>;
  if (typeof cluster !== 'string' || !Array.isArray(access?.servers) || !names) {
    throw new UsageError(`${path} needs cluster, bus with servers, and instances`);
  }
  const planned = Object.entries(names).map(([name, list]) => {
    const service = serviceNamed(name, serves?.[name]);
    if (!service)
      throw new UsageError(`${path}: there is no service "${name}"; there are ${Object.keys(services).join(', ')}`);
    if (!Array.isArray(list)) throw new UsageError(`${path}: instances.${name} must be a list of names`);
    return { service, listed: list.map(String) };
  });
  const { timers, clock, ids, random, logger } = host;
  const bus = await NatsBus.connect({ ...access, timers, clock, ids, random, logger });
  const subjects = new Subjects(cluster);
  const discoveries = planned.map(async ({ service, listed }) => {
    if (service.perNode) return listed.map((node) => serviceInstance(service, `${service.name}-${node}`, true));
    const isCalled = listed.length > 0 && access.user === 'orrery';
    const found = isCalled ? await callRoll({ bus, subjects, host }, service.name, listed) : listed;
    return found.map((name) => serviceInstance(service, name, true));
  });
  const instances = (await Promise.all(discoveries)).flat();
  let own: Promise<readonly BusService[]> | undefined;
  return {
    cluster: {
      ...clusterOnBus({ host, bus, subjects }, instances),
      send: async (message) => {
        if (!deployment) return { mistake: 'with --bus-file the types of messages are unknown; give --deployment' };
        const { importUserServices } = await import('../../launcher/user-services/import-user-services.driver.ts');
        own ??= importUserServices(deployment.state.services?.map(({ file }) => file));
        return sendProbeMessage({ bus, subjects }, await own, message);
      },
      operations: new RemoteOperationLog(bus, subjects, logger),
    },
    history: new RemoteHistory(bus, subjects),
    close: () => bus.close(),
  };
}

/** Standard output is for results. */
function warningsOn(terminal: Terminal): Logger {
  const warn = (message: string, { error }: LogFields = {}): void =>
    terminal.warn(plain(error instanceof Error ? `${message}: ${error.message}` : message));
  const logger: Logger = { debug: () => undefined, info: () => undefined, warn, error: warn, child: () => logger };
  return logger;
}

/** Makes a wrong description a mistake of the command line; `place` names where it stands. */
export function asUsage<T>(read: () => T, place = ''): T {
  try {
    return read();
  } catch (cause) {
    throw cause instanceof ChaosError ? new UsageError(place + cause.message, { cause }) : cause;
  }
}

export function seedOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new UsageError(`--seed must be a whole number of up to nine digits, not "${text}"`);
}
