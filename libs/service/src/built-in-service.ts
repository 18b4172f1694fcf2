import type { ServiceDeployment } from './cluster/service-deployment.ts';
import type { Service } from './service.ts';

type KeysOf<T> = T extends unknown ? (string extends keyof T ? never : keyof T & string) : never;

/** One of Orrery's own services. The launcher, test clusters, snapshots and deployments read here how they have to treat it. */
export interface BuiltInService<Config, Settings = Config> extends Service<Config, Settings> {
  /** All fields of its settings, so that a misspelled one in a configuration file or in plain JavaScript gets a warning. */
  readonly settingNames: Readonly<Record<KeysOf<Settings>, true>>;
  /** Its instances with `--topology ha`, where it is part of the control plane. `replicas` takes precedence in `orrery up`. Left out: one. */
  readonly haReplicas?: number;
  /** It keeps state in memory that a restored snapshot makes wrong, so it restarts with each restore. */
  readonly restartsOnRestore?: boolean;
  /** It routes pods' traffic: a restore of volumes waits until it has handled the order `catchUp`. */
  readonly carriesTraffic?: boolean;
  /** Left out: one unprivileged pod that nobody calls; on each real node, root without capabilities. */
  readonly deployment?: ServiceDeployment;
  /** Whether the instance works with real processes or connections, whose timeouts an advanced or paused clock must not affect. Left out: no. */
  servesRealContainers?(settings: Settings): boolean;
  /** For a service that also runs on simulated nodes: whether this instance does. */
  isOfSimulatedNode?(settings: Settings): boolean;
}
