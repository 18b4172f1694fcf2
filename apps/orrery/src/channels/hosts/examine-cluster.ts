import { type ClusterLayout, withLeaderCheck } from '@orrery/cluster/basics';
import { type ExaminedHost, isNote, judgeServices, type ServiceProblem } from '@orrery/diagnosis/basics';
import { errorMessage, SystemClock } from '@orrery/runtime';
import { AdminTimeoutError, askAdmin } from '../admin/admin-socket.driver.ts';
import { ClusterHosts } from './cluster-hosts.driver.ts';
import { type HostReport, surveyHost, withLosses } from './host-survey.ts';
import type { OtherHost } from './other-host.driver.ts';

/** A launcher's probes take up to four seconds. */
const timeoutMs = 8_000;
const silenceMinMs = 3_000;
const clock = new SystemClock();

/** What `orrery why` says of the services and hosts, causes first. Takes a few seconds where an instance is silent. Never rejects. */
export async function examineCluster(cluster: ClusterLayout): Promise<ServiceProblem[]> {
  return besideObjects(await judgeHosts(cluster, await examineHosts(cluster)));
}

/** The diagnosis of objects names a webhook too, so it is repeated only as the cause of other problems. */
export function besideObjects(problems: readonly ServiceProblem[]): ServiceProblem[] {
  const others = problems.filter(({ reason }) => reason !== 'WebhookBlocksWrites');
  return others.every(isNote) ? others : [...problems];
}

/** Webhooks are checked if a call has failed, or with `isThorough`. Never rejects. */
export async function judgeHosts(
  cluster: ClusterLayout,
  hosts: readonly ExaminedHost[],
  isThorough = false,
): Promise<ServiceProblem[]> {
  const instances = hosts.flatMap((host) => host.instances);
  const hasFailed = instances.some(({ examination }) =>
    examination?.symptoms.some(({ kind }) => kind === 'webhook-fails'),
  );
  const isApiUp = hosts[0]?.instances.some(({ service, healthy }) => service === 'apiserver' && healthy);
  if (!(hasFailed || isThorough) || !isApiUp) return judgeServices(hosts);
  try {
    return judgeServices(hosts, await (await import('./blocking-webhooks.ts')).blockingWebhooks(cluster));
  } catch (error) {
    const sentence = errorMessage(error);
    return [
      ...judgeServices(hosts),
      { reason: 'WebhooksUnchecked', instances: [], isCause: false, ageMs: 0, sentence },
    ];
  }
}

/** This host first. Never rejects. */
export async function examineHosts(
  place: ClusterLayout,
): Promise<(ExaminedHost & { report?: HostReport | undefined })[]> {
  const hosts = new ClusterHosts(place.root);
  const others = hosts.others();
  const { node, isServer } = hosts.own();
  const own = examineOwn(place).then((found) => ({ ...found, isServer, node: others.length > 0 ? node : undefined }));
  const all = await Promise.all([own, ...others.map(examineOther)]);
  if (!hosts.hasGrown) return all;
  // A launcher sees only its own instances of an elected service.
  const ofServers = all.flatMap((host) => (host.isServer ? host.instances : []));
  const checked = new Map(withLeaderCheck(ofServers).map((one) => [one.instance, one]));
  return all.map((host) => ({ ...host, instances: host.instances.map((one) => checked.get(one.instance) ?? one) }));
}

async function examineOwn({ adminSocket }: ClusterLayout) {
  try {
    const report = await askAdmin(adminSocket, ['host', 'examined'], timeoutMs);
    // A launcher may have been started with another clock than this command.
    return {
      report,
      instances: report.units.map(withLosses),
      clockOffsetMs: offsetOf(report),
      overload: report.overload,
    };
  } catch (error) {
    return { instances: [], trouble: { message: errorMessage(error), isUp: error instanceof AdminTimeoutError } };
  }
}

async function examineOther(host: OtherHost) {
  const { node, isServer } = host;
  const askedAt = clock.monotonic();
  const { report, problem } = await surveyHost(host, { examines: true, timeoutMs });
  if (!report) {
    // A quick failure, such as that of a certificate, is no silence.
    const isUp = clock.monotonic() - askedAt > silenceMinMs && (await host.isUp());
    return { node, isServer, instances: [], trouble: { message: problem, isUp } };
  }
  return {
    node,
    isServer,
    report,
    instances: report.units.map((unit) => withLosses({ ...unit, instance: host.nameOf(unit.instance) })),
    clockOffsetMs: offsetOf(report),
    overload: report.overload,
    trouble: report.isStarted ? undefined : { message: 'starting', isStarting: true },
  };
}

function offsetOf({ nowMs }: HostReport): number {
  return nowMs - clock.now();
}
