import type { BusRole } from '@orrery/bus';
import type { BuiltInService, Service } from '@orrery/service';
import type { services } from '../services.ts';

export type ServiceName = keyof typeof services;

/** Any service, whatever its settings are. */
export type AnyService = Service<unknown, unknown>;

/** A service from `--service`. */
export interface UserService extends AnyService {
  /** The absolute path of its module. */
  readonly file: string;
}

/** Settings of each service: plain data, as they stand in a service's configuration file. */
export type ServiceSettings = {
  [Name in ServiceName]: (typeof services)[Name] extends BuiltInService<infer _Config, infer Settings>
    ? Settings
    : never;
};

interface PlannedService<Name extends string, Settings> {
  readonly service: Name;
  /** Unique in the cluster: what `orrery status` shows and `orrery kill` takes. */
  readonly unit: string;
  /** Unique among the instances of the service; services of a node are called after it. */
  readonly instance: string;
  readonly role: BusRole;
  readonly settings: Settings;
  /** The service itself, where it is none of Orrery's own. */
  readonly definition?: AnyService | UserService;
}

/** One service of a cluster that is to run. */
export type ServicePlan = { [Name in ServiceName]: PlannedService<Name, ServiceSettings[Name]> }[ServiceName];

export function clusterDomainOf(plans: readonly ServicePlan[]): string {
  const [clusterDomain = 'cluster.local'] = plans.flatMap(
    (plan) => (plan.service === 'kubelet' && plan.settings.clusterDomain) || [],
  );
  return clusterDomain;
}
