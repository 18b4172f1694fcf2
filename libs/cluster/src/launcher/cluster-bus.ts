import {
  type Bus,
  type BusRole,
  busUserName,
  MemoryBroker,
  mirrorRegistryLog,
  NatsBus,
  NearFirstBus,
  ProcessBroker,
  REGISTRY_LOG_AGE_MAX_MS,
  type Subjects,
  serviceUsers,
} from '@orrery/bus';
import {
  type BrokerCertificates,
  type FormerBroker,
  type HostPlacement,
  NatsBroker,
  streamKeeper,
} from '@orrery/nats-server';
import type { Host, Milliseconds, Processes } from '@orrery/runtime';
import type { ProbePace, RevisionHistory, ServiceFile, Startup, Unit } from '@orrery/service';
import type { ClusterLayout } from '../cluster-plan/cluster-layout.ts';
import type { ServicePlan } from '../cluster-plan/cluster-plan.ts';
import { services } from '../services.ts';
import { busServices, declaredStreams, rightsInMemory } from './bus-services.ts';
import { busObserver } from './bus-tap.ts';
import type { ExternalBroker } from './external-broker.ts';

/** Between samples of storage's revision, by which lag is judged, where no supervisor of NATS takes them. */
const revisionInterval: Milliseconds = 5_000;

/** What decides which kind of bus a cluster has, and who uses it. */
export interface BusChoice {
  readonly plans: readonly ServicePlan[];
  readonly layout: ClusterLayout;
  readonly bus: 'nats' | 'memory';
  /** Of the NATS server and its clients. Left out: they speak without TLS. */
  readonly brokerCertificates?: BrokerCertificates | undefined;
  /** In the place of NATS servers of our own. It is closed with the cluster. */
  readonly externalBroker?: ExternalBroker | undefined;
  /** Every service a process of its own. */
  readonly processes: boolean;
  readonly host: Host;
  readonly childProcesses: Processes;
  /** With `--topology ha`: a port for the routes of each NATS server. */
  readonly ha?: { readonly routePorts: readonly number[] } | undefined;
  /** On a server of a cluster that has had several. */
  readonly placement?: HostPlacement | undefined;
  readonly predecessor?: FormerBroker | undefined;
}

interface BusOwner {
  readonly subjects: Subjects;
  /** Stops what the bus starts. */
  readonly startup: Startup;
  readonly revisions: RevisionHistory;
  readonly pace: ProbePace;
  storageRevision(): Promise<number | undefined>;
  onProcess(unit: string, processId: number | undefined): Promise<void>;
}

/** A cluster's bus: in memory, on NATS servers of our own, or on the user's. Services that share a process bypass NATS among themselves. */
export class ClusterBus {
  /** The servers of our own, from the start on. */
  nats: NatsBroker | undefined;
  /** What `orrery status` lists for the bus. */
  units: readonly Unit[] = [];
  connect: (role: BusRole) => Promise<Bus> = async () => {
    throw new Error('the broker has not been started');
  };
  /** Until it has run: lets the services in this process see the writes of a storage leader on another host. */
  private mirrorLog: (() => Promise<void>) | undefined;

  constructor(
    private readonly choice: BusChoice,
    private readonly owner: BusOwner,
  ) {}

  async start(): Promise<void> {
    const { bus, externalBroker, processes, host } = this.choice;
    if (bus === 'memory') return this.startInMemory();
    const broker = await (externalBroker ? this.useExternal(externalBroker) : this.startNats());
    const { timers, clock, ids, random, logger } = host;
    const connect = (role: BusRole) =>
      NatsBus.connect({ ...broker.credentials(role), timers, clock, ids, random, logger });
    if (processes) this.connect = connect;
    else await this.startNearFirst(connect);
  }

  /** For a service in a process of its own. `undefined` in memory. */
  credentials(role: BusRole, machine: number | undefined): ServiceFile<unknown>['bus'] {
    return (this.choice.externalBroker ?? this.nats)?.credentials(role, machine);
  }

  /** Adapts to the cluster's servers. Repeat it after an error. */
  async place(placement: HostPlacement): Promise<void> {
    const { nats } = this;
    await this.mirrorLog?.();
    await nats?.place(placement).finally(() => {
      this.units = nats.units;
    });
  }

  private async startInMemory(): Promise<void> {
    const { timers, logger } = this.choice.host;
    const broker = new MemoryBroker({ timers, logger });
    this.connect = async (role) => broker.connect({ user: busUserName(role), rights: this.rightsInMemory(role) });
    await this.every(REGISTRY_LOG_AGE_MAX_MS, () => broker.expireLogs());
  }

  private async useExternal(broker: ExternalBroker): Promise<ExternalBroker> {
    const { startup, revisions, storageRevision } = this.owner;
    this.units = [broker];
    await startup.run({ stop: () => broker.close() });
    const record = async () => revisions.record((await storageRevision().catch(() => 0)) ?? 0);
    await this.every(revisionInterval, () => void record());
    return broker;
  }

  private async startNats(): Promise<NatsBroker> {
    const { layout, host, childProcesses, plans, brokerCertificates, ha, placement, predecessor } = this.choice;
    const { startup, ...owner } = this.owner;
    const { cluster } = owner.subjects;
    const ofNodes = plans.filter((plan) => (plan.definition ?? services[plan.service]).perNode);
    this.nats = new NatsBroker({
      ...owner,
      folder: layout.broker,
      routePorts: ha?.routePorts,
      certificates: brokerCertificates,
      users: (password) =>
        serviceUsers({
          cluster,
          nodes: [...new Set(ofNodes.map((plan) => plan.instance))],
          password,
          registryWriter: plans.some(({ service }) => service === 'storage') ? 'storage' : 'apiserver',
          services: [...busServices(plans), busObserver, streamKeeper],
        }),
      declared: declaredStreams(plans).map(({ name }) => ({ cluster, name })),
      predecessor,
      placement,
      host,
      childProcesses,
    });
    this.units = this.nats.units;
    await startup.run(this.nats);
    return this.nats;
  }

  private async startNearFirst(connect: (role: BusRole) => Promise<Bus>): Promise<void> {
    const { host, placement } = this.choice;
    const { startup, subjects } = this.owner;
    const near = new ProcessBroker({ timers: host.timers, logger: host.logger });
    this.connect = async (role) =>
      new NearFirstBus(near, await connect(role), busUserName(role), this.rightsInMemory(role));
    await this.every(REGISTRY_LOG_AGE_MAX_MS, () => near.expireLogs());
    const ended = new AbortController();
    let far: Bus | undefined;
    await startup.run({ stop: () => far?.close() });
    await startup.run({ stop: () => ended.abort() });
    this.mirrorLog = async () => {
      far = await connect('orrery');
      await mirrorRegistryLog(near, far, subjects, host, ended.signal);
      this.mirrorLog = undefined;
    };
    if (placement) await this.mirrorLog();
  }

  private rightsInMemory(role: BusRole) {
    return rightsInMemory(this.choice.plans, this.owner.subjects, role);
  }

  /** Until the cluster stops. */
  private async every(interval: Milliseconds, work: () => void): Promise<void> {
    await this.owner.startup.open(
      async () => this.choice.host.timers.every(interval, work),
      (timer) => timer.cancel(),
    );
  }
}
