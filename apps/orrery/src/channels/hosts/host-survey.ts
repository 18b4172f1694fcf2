import type { UnitStatus } from '@orrery/cluster/basics';
import { errorMessage } from '@orrery/runtime';
import type { Build } from '../../host/own-build.ts';
import type { OtherHost } from './other-host.driver.ts';

const timeoutMs = 5_000;

/** The launcher's verb `host`. */
export interface HostReport {
  readonly units: readonly UnitStatus[];
  readonly build: Build;
  /** Each service is a process of its own. */
  readonly processes: boolean;
  /** All its services have been started. */
  readonly isStarted: boolean;
  /** Of a server. */
  readonly kubernetesVersion?: string | undefined;
}

export type SurveyedHost = { readonly host: OtherHost } & (
  | { readonly report: HostReport; readonly problem?: undefined }
  | { readonly report?: undefined; readonly problem: string }
);

/** An instance under its name in the whole cluster, with the node of its host. */
export type HostedUnit = UnitStatus & { readonly host?: string };

/** Never rejects. */
export function surveyHosts(hosts: readonly OtherHost[]): Promise<SurveyedHost[]> {
  return Promise.all(hosts.map(surveyHost));
}

export async function surveyHost(host: OtherHost): Promise<SurveyedHost> {
  try {
    const report = await host.ask(['host'], timeoutMs);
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
