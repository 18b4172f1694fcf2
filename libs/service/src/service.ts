import type { DynamicModule } from '@nestjs/common';
import type { ModulesContainer, NestFactory } from '@nestjs/core';
import type { Bus, BusService, Subjects } from '@orrery/bus';
import type { ApiObserver } from '@orrery/client';
import type { statusv1 } from '@orrery/proto';
import type { Host, Milliseconds } from '@orrery/runtime';
import type { ApiRights, PlannedCluster, PlannedInstance } from './cluster/planned-cluster.ts';
import type { ActiveFaults } from './faults/active-faults.ts';
import type { DataCopy } from './faults/disk-corruption.ts';
import type { Injector } from './faults/fault-effects.ts';
import type { MetricsRegistry } from './metrics/metrics-registry.ts';
import type { TracingConfig } from './tracing/tracing-config.ts';

/** All that a service gets from outside. The same for a process of its own and for one process with everything. */
export interface ServiceContext {
  /** Time, timers, randomness, disk (the service's own folder) and log. */
  readonly host: Host;
  readonly bus: Bus;
  /** The subjects of this cluster. */
  readonly subjects: Subjects;
  /** Unique among the instances of one service: `storage-1`, `node-1`. */
  readonly instance: string;
  /** The IP address at which other services reach this one. Left out: loopback. */
  readonly address?: string | undefined;
  /** The process that is played for the service, as in a test cluster. Left out: faults act on the real one. */
  readonly process?: ProcessControl;
  /** The instance's registry, which `startService` creates. It has the metrics of the bus and the process; the service adds its own. */
  readonly metrics?: MetricsRegistry;
  /** Gets the outcomes of the service's API requests, by which `orrery why` names a sick instance. */
  readonly apiObserver?: ApiObserver | undefined;
  /** The instance's faults while it has any, for a service that injects some of them itself. `startService` provides it. */
  faults?(): Pick<ActiveFaults, 'strikingClients'> | undefined;
  /** For a container runtime: names what injects the faults of its pods. `startService` provides it. */
  injectsPodFaults?(injector: Injector): void;
  /** For storage: names what the fault `disk-corrupt` damages. `startService` provides it. */
  keepsCopy?(copy: DataCopy): void;
}

/** A project's own Nest packages, as `import * as core from '@nestjs/core'` gives them. */
export interface OwnNest {
  /** `@nestjs/core`. */
  readonly core: { readonly NestFactory: typeof NestFactory; readonly ModulesContainer: typeof ModulesContainer };
  /** `@nestjs/microservices`. */
  readonly microservices: { readonly ClientProxy: abstract new () => object };
}

/** How faults reach the process of a service. */
export interface ProcessControl {
  /** Ends it as `kill -9` does, in a moment; its supervisor starts it again. */
  kill(): void;
  /** Lets it stand still for `duration`. The returned function ends that early, where the process can still call it. */
  pause(duration: Milliseconds): () => void;
}

/**
 * What an app offers through its `src/index.ts`: everything that others have to know of it. The broker's permissions, the API server's authorization, the plan
 * of a cluster and the launcher read it here. A name and a module are enough for a service that only answers on the bus.
 *
 * The module's providers start in `onApplicationBootstrap`, which resolves when the service is ready to work (its ports are open, its subjects served), and stop
 * in `beforeApplicationShutdown`.
 */
export interface Service<Config, Settings = Config> extends BusService {
  /** Its Nest module, usually from `serviceModule`. */
  module(config: Config, context: ServiceContext): DynamicModule | Promise<DynamicModule>;
  /** The Nest that runs it. Left out: Orrery's. */
  readonly nest?: OwnNest | undefined;
  /** API servers connect to it. */
  readonly servesWebhooks?: boolean;
  /** What its `user` may do in the API. Left out: what every user may. */
  readonly apiRights?: ApiRights;
  /** It deals with clients or devices outside the cluster: its timers stay real when the cluster's clock is advanced or paused, and do not keep virtual time from skipping. */
  readonly hasRealTimers?: boolean;
  /** How many instances a cluster has, for a service that does not run on each node. Left out: one. */
  replicas?(cluster: PlannedCluster): number;
  /** The settings of an instance, as plain data; `undefined` where the cluster does not need it. Left out: it has none. */
  settings?(cluster: PlannedCluster, instance: PlannedInstance): Settings | undefined;
  /** Makes the configuration, which may hold live objects, from the settings. Left out: they are the same. */
  configure?(settings: Settings, host: Host): Config | Promise<Config>;
  /** Where the instance exports what it records with `host.spans`. Only a service that has this gets a cluster's `tracing` in its settings. */
  tracing?(config: Config): TracingConfig | undefined;
}

/** As much of a service as is needed to start it where its configuration is at hand. */
export type Startable<Config> = Pick<Service<Config, unknown>, 'name' | 'module' | 'tracing' | 'nest' | 'streams'>;

/** A provider that takes part in the service's health, found by this token-less contract: `health()` on any provider. */
export interface HealthCheck {
  readonly checkName: string;
  /** Why the part is not healthy, or `undefined` when it is. */
  health(): string | undefined;
  /** What diagnosis concludes from, since it never reads the message. Ignored while the part is healthy. */
  readonly healthReason?: statusv1.CheckReason | undefined;
}

/** A provider that counts, found as `HealthCheck` is. */
export interface Measured {
  readonly metrics: MetricsRegistry;
}

/** A provider whose metrics take I/O to read, or have several paths. Found as `HealthCheck` is; a service has at most one. */
export interface MetricsPages {
  /** The whole page in the Prometheus text format; `undefined` for a path that it does not serve. */
  readMetricsPage(path: string): Promise<string | undefined>;
}

/** A provider that leads a service of several instances, found as `HealthCheck` is. */
export interface Leader {
  /** For `orrery status`. */
  readonly isLeader?: boolean;
  /** Lets another instance lead, where there is one; resolves when this one has stopped leading, at once where it does not lead. */
  leaveLeadership(): Promise<void>;
}

/** A provider that holds a copy of the store, found as `HealthCheck` is. */
export interface Replica {
  /** `undefined` while it does not run. */
  readonly appliedRevision: number | undefined;
}

/** A provider that proves itself with certificates, found as `HealthCheck` is. */
export interface CertificateHolder<Settings> {
  /** Uses the certificates and keys of `settings` for new connections; open ones stay. May be called before the start. */
  renewCertificates(settings: Settings): void;
}
