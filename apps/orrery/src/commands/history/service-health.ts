import { stoppedUnits } from '@orrery/diagnosis';
import { type ExaminedHost, isNote, type ServiceProblem, serviceProblemLines } from '@orrery/diagnosis/basics';
import { SystemTimers } from '@orrery/runtime';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { besideObjects, examineHosts, judgeHosts } from '../../channels/hosts/examine-cluster.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** After the services have been examined. */
const historyPatienceMs = 2_000;

/** What `orrery why` knows of a running cluster's services and hosts. */
export interface ServiceHealth {
  readonly problems: readonly ServiceProblem[];
  readonly lines: readonly string[];
  /** Of the lines that are problems. */
  readonly count: number;
  readonly notes: readonly string[];
  /** The rows that `orrery status` shows as unhealthy. */
  readonly unhealthy: readonly { service: string; instance: string; state: string; message: string }[];
  /** `undefined` if the launcher is slow: the services' mirror pods are used then, which lag. */
  readonly stoppedServices: readonly string[] | undefined;
}

/** `undefined` unless the cluster runs. */
export async function serviceHealth(cluster: Cluster): Promise<ServiceHealth | undefined> {
  if (!(await isRunning(cluster.adminSocket))) return undefined;
  const hosts = await examineHosts(cluster);
  const problems = besideObjects(await judgeHosts(cluster, hosts));
  const judged = new ClusterHosts(cluster.root).hasGrown ? hosts : hosts.slice(0, 1);
  return {
    problems,
    lines: serviceProblemLines(problems),
    count: problems.filter((problem) => !isNote(problem)).length,
    notes: problems.filter(isNote).map(({ sentence }) => sentence),
    unhealthy: hosts.flatMap((host, index) => unhealthyRows(host, index === 0)),
    stoppedServices: hosts[0]?.instances.length ? await stoppedServicesOf(judged) : undefined,
  };
}

/** The history comes through the launcher, NATS and the recorder. If it is late or fails, the services' problems are warnings, since they may say why. */
export async function warnWithoutHistory(
  examined: Promise<ServiceHealth | undefined>,
  reached: Promise<void>,
  terminal: Terminal,
): Promise<void> {
  const isInTime = Promise.withResolvers<boolean>();
  reached.then(
    () => isInTime.resolve(true),
    () => isInTime.resolve(false),
  );
  const { lines = [] } = (await examined) ?? {};
  const timer = new SystemTimers().after(historyPatienceMs, () => isInTime.resolve(false));
  if (!(await isInTime.promise)) for (const line of lines.filter(Boolean)) terminal.warn(line);
  timer.cancel();
}

function unhealthyRows({ node = '', instances, trouble }: ExaminedHost, isOwn: boolean): ServiceHealth['unhealthy'] {
  const rows = instances
    .filter(({ healthy }) => !healthy)
    .map(({ service, instance, state, message }) => ({ service, instance, state, message }));
  if (!trouble || isOwn) return rows;
  const state = trouble.isStarting ? 'running' : 'stopped';
  return [...rows, { service: 'host', instance: node, state, message: trouble.message }];
}

function stoppedServicesOf(hosts: readonly ExaminedHost[]): Promise<string[]> {
  const all = hosts.flatMap(({ instances }) => instances);
  const stopped = new Set(all.filter(({ state }) => state === 'stopped').map(({ instance }) => instance));
  const units = () => all.map(({ instance, service }) => ({ unit: instance, service }));
  return stoppedUnits({ units, isRunning: (unit) => !stopped.has(unit) }, { isTest: false });
}
