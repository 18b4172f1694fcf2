import type { ExaminedUnit } from '@orrery/cluster';
import type { ClusterLayout, UnitStatus } from '@orrery/cluster/basics';
import { errorMessage } from '@orrery/runtime';
import type { Build } from '../../host/own-build.ts';
import { askAdmin, NotRunningError } from '../admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../admin/wait-timeout.ts';
import { ClusterHosts } from './cluster-hosts.driver.ts';
import type { OtherHost } from './other-host.driver.ts';

const usualTimeoutMs = 5_000;

/** The launcher's verb `host`. */
export interface HostReport {
  readonly units: readonly ExaminedUnit[];
  /** By the host's clock, at the end. */
  readonly nowMs: number;
  readonly build: Build;
  /** Each service is a process of its own. */
  readonly processes: boolean;
  /** All its services have been started. */
  readonly isStarted: boolean;
  /** Its load, where it was examined and is too busy. */
  readonly overload?: string | undefined;
  /** Of a server. */
  readonly kubernetesVersion?: string | undefined;
  /** Of a server's specification, by field, where it was examined. */
  readonly fieldDigests?: Readonly<Record<string, string>> | undefined;
}

export type SurveyedHost = { readonly host: OtherHost } & (
  | { readonly report: HostReport; readonly problem?: undefined }
  | { readonly report?: undefined; readonly problem: string }
);

/** An instance under its name in the whole cluster, with the node of its host. */
export type HostedUnit = UnitStatus & { readonly host?: string };

/** Never rejects. */
export function surveyHosts(hosts: readonly OtherHost[]): Promise<SurveyedHost[]> {
  return Promise.all(hosts.map((host) => surveyHost(host)));
}

export async function surveyHost(
  host: OtherHost,
  { examines = false, timeoutMs = usualTimeoutMs } = {},
): Promise<SurveyedHost> {
  try {
    const report = await host.ask(examines ? ['host', 'examined'] : ['host'], timeoutMs);
    const texts = report.units.flatMap((unit) => [unit.service, unit.instance, unit.state, unit.message, unit.version]);
    if ([...texts, report.build.version, report.build.commit].every((text) => typeof text === 'string'))
      return { host, report };
    return { host, problem: 'its status is malformed' };
  } catch (error) {
    const isClosed = ((error as Error).cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED';
    const hint = host.isServer ? '; Orrery is stopped there' : '; Orrery is stopped there, or needs orrery upgrade';
    return { host, problem: errorMessage(error) + (isClosed ? hint : '') };
  }
}

/** A host that is unreachable, or still starts, has an unhealthy row of its own. */
export function unitsOfHost({ host, report, problem = 'starting' }: SurveyedHost): HostedUnit[] {
  const units = (report?.units ?? []).map((unit) => ({
    ...unit,
    instance: host.nameOf(unit.instance),
    host: host.node,
  }));
  if (report?.isStarted) return units;
  const row = { service: 'host', instance: host.node, host: host.node, processId: 0, version: '' };
  return [...units, { ...row, state: report ? 'running' : 'stopped', healthy: false, message: problem }];
}

/** The launcher calls such a server healthy, so that starts, upgrades and joins do not wait for a user. */
export function withLosses<Unit extends UnitStatus>(unit: Unit): Unit {
  return unit.hasLostEvents ? { ...unit, healthy: false } : unit;
}

/** The other host that runs an instance, and its name there. `undefined`: this host does, or none. Throws `NotRunningError` where its host is unreachable. */
export async function findElsewhere(
  { root, adminSocket }: ClusterLayout,
  name: string,
): Promise<{ host: OtherHost; instance: string } | undefined> {
  const candidates = new ClusterHosts(root).candidatesFor(name);
  if (candidates.length === 0) return undefined;
  const own = await askAdmin(adminSocket, ['status'], responseTimeoutMs);
  if (own.some(({ instance }) => instance === name)) return undefined;
  const surveyed = await surveyHosts(candidates);
  for (const { host, report } of surveyed) {
    const found = report?.units.find(({ instance }) => host.nameOf(instance) === name);
    if (found) return { host, instance: found.instance };
  }
  const missed = surveyed.find(({ problem }) => problem);
  if (missed) throw new NotRunningError(`${name} would be on ${missed.host.node}: ${missed.problem}`);
  // It rejects the name, with those that it has.
  return candidates[0] && { host: candidates[0], instance: name };
}
