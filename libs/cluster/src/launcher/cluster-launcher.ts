import { isDeepStrictEqual } from 'node:util';
import {
  type BrokerCertificates,
  type Bus,
  busUserName,
  type DeclaredStream,
  MemoryBroker,
  mirrorRegistryLog,
  NatsBus,
  NearFirstBus,
  ProcessBroker,
  REGISTRY_LOG_AGE_MAX_MS,
  RemoteError,
  Subjects,
  servedSubjects,
  serviceUsers,
} from '@orrery/bus';
import { type CriEndpoint, UnixSocketCriEndpoint } from '@orrery/cri';
import { OperationJournal } from '@orrery/history';
import { controlv1 } from '@orrery/proto';
import {
  type AdjustableTime,
  errorMessage,
  FileDisk,
  type Host,
  type Logger,
  type Milliseconds,
  type Processes,
  systemHost,
} from '@orrery/runtime';
import { ORRERY_VERSION, type ServiceFile, Startup } from '@orrery/service';
import type { ClusterLayout } from '../cluster-plan/cluster-layout.ts';
import { clusterName } from '../cluster-plan/cluster-name.ts';
import type { ServicePlan } from '../cluster-plan/cluster-plan.ts';
import { machineOf } from '../cluster-plan/ha-placement.ts';
import type { ProcessRecords } from '../process-records/process-records.driver.ts';
import { services } from '../services.ts';
import type { BrokerFaults } from './broker-faults.ts';
import { BrokerUnit } from './broker-unit.ts';
import { busServices, declaredStreams, rightsInMemory } from './bus-services.ts';
import { BusTap, busObserver } from './bus-tap.ts';
import { ChildProcesses } from './child-processes.ts';
import type { ExternalBroker } from './external-broker.ts';
import { type HostPlacement, streamKeeper } from './host-broker/host-placement.ts';
import type { PeerCare } from './host-broker/peer-care.ts';
import { InProcessUnit } from './in-process-unit.ts';
import { MachineUnit } from './machine-unit.ts';
import { NatsBroker } from './nats-broker.ts';
import type { Predecessor } from './predecessor.ts';
import { ProbePace } from './probe-pace.ts';
import { EndedWhileStartingError, type ServiceCommand } from './process-unit.ts';
import { RevisionHistory } from './revision-history.ts';
import { hostInTime, InProcessLinks, launchInProcess } from './service-catalog.ts';
import { ServiceProcesses } from './service-processes.driver.ts';
import { askStatus } from './service-status.ts';
import type { sharedProcessName } from './shared-process-messages.ts';
import { startGroups } from './start-stage.ts';
import { startWithRetries } from './start-with-retries.ts';
import { SuccessorUnit } from './successor-unit.ts';
import type { Unit, UnitStatus } from './unit.ts';
import { RefusedOrderError, StillStartingError, UnknownUnitError } from './unit-errors.ts';
import { withLag, withLeaderCheck } from './unit-progress.ts';
import { Watchdog } from './watchdog/watchdog.ts';

/** A member lays the whole file out before it sends the first part. */
const BACKUP_CHUNK_TIMEOUT_MS = 60_000;
/** Between samples of storage's revision, by which lag is judged, where no supervisor of NATS takes them. */
const REVISION_INTERVAL_MS = 5_000;

export interface LauncherParts {
  readonly plans: readonly ServicePlan[];
  readonly layout: ClusterLayout;
  readonly bus: 'nats' | 'memory';
  /** Of the NATS server and its clients. Left out: they speak without TLS. */
  readonly brokerCertificates?: BrokerCertificates | undefined;
  /** In the place of NATS servers of our own. It is closed with the cluster. */
  readonly externalBroker?: ExternalBroker | undefined;
  /** It runs only the services of a node, whose control plane is on other hosts. */
  readonly isWorker?: boolean;
  /** Every service a process of its own. */
  readonly processes: boolean;
  /** With `processes`: the services of all simulated nodes share one further process. */
  readonly nodeProcesses?: 'shared' | undefined;
  /** With `processes`: one that is silent for so long is restarted. Left out: none is. */
  readonly unresponsiveMax?: Milliseconds | undefined;
  readonly host: Host;
  readonly childProcesses: Processes;
  readonly records: ProcessRecords;
  readonly processId: number;
  /** Runs a service as its own process, or the process that simulated nodes share. The configuration file, or the data directory, is appended. */
  readonly serviceCommand: (plan: ServicePlan | typeof sharedProcessName) => ServiceCommand;
  /** With `--topology ha`: a port for the routes of each NATS server, and what stands before the API servers. */
  readonly ha?: { readonly routePorts: readonly number[]; readonly loadBalancer: Unit } | undefined;
  /** On a server of a cluster that has had several. */
  readonly placement?: HostPlacement | undefined;
  /** The clock of the services in this process. Default: the host's. */
  readonly time?: AdjustableTime | undefined;
  /** Runs when the API servers do, before the other services start. */
  readonly afterApiServers?: (() => Promise<void>) | undefined;
  /** In an upgrade: its processes are replaced one by one, in the order of the plan. */
  readonly predecessor?: Predecessor | undefined;
}

/** Runs the parts of one cluster: the broker first, then the services in the order of the plan, nodes' services side by side. */
export class ClusterLauncher {
  readonly subjects = new Subjects(clusterName);
  readonly tap: BusTap;
  readonly pace: ProbePace;
  /** Adds advances, restores, faults and upgrades to the history. */
  readonly operations: OperationJournal;
  private readonly links = new InProcessLinks(() => ({
    plans: this.parts.plans,
    subjects: this.subjects,
    logger: this.logger,
    host: () => this.parts.host,
    connect: () => this.connect('orrery'),
  }));
  private readonly startup = new Startup();
  private readonly stopping = new AbortController();
  private readonly children: ChildProcesses;
  private readonly units: Unit[] = [];
  private readonly revisions: RevisionHistory;
  private readonly watchdog: Watchdog | undefined;
  private isStarted = false;
  private readonly logger: Logger;
  private connect: (role: ServicePlan['role']) => Promise<Bus> = async () => {
    throw new Error('the broker has not been started');
  };
  private broker: NatsBroker | undefined;
  /** Until it has run: lets the services in this process see the writes of a storage leader on another host. */
  private mirrorLog: (() => Promise<void>) | undefined;
  private readonly processes: ServiceProcesses;
  private ownBus: Bus | undefined;
  /** What each unit has been given, by its name. */
  private readonly plans: Map<string, ServicePlan>;

  constructor(private readonly parts: LauncherParts) {
    this.logger = parts.host.logger;
    const recorder = parts.plans.find(({ service }) => service === 'recorder');
    const recorderDisk = recorder && new FileDisk(parts.layout.service(recorder.unit));
    this.operations = new OperationJournal({
      writer: 'launcher',
      host: { ...parts.host, clock: parts.time ?? parts.host.clock },
      subjects: this.subjects,
      bus: () => this.bus,
      disk: () => recorderDisk,
    });
    this.pace = new ProbePace(parts.host.clock);
    this.children = new ChildProcesses(parts.records, parts.host);
    this.revisions = new RevisionHistory(parts.host.clock);
    this.tap = new BusTap(this.subjects, parts.processes ? () => this.connect(busObserver.name) : undefined);
    this.plans = new Map(parts.plans.map((plan) => [plan.unit, plan]));
    const { processes, unresponsiveMax: limit, host } = parts;
    const isBrokerSilent = () => this.isBrokerSilent();
    this.watchdog = processes && limit ? new Watchdog({ limit, host, isBrokerSilent }) : undefined;
    const { children, subjects, watchdog } = this;
    this.processes = new ServiceProcesses({ ...parts, children, subjects, watchdog, bus: () => this.bus });
  }

  /** Resolves when every service is ready for work. When one fails to start, or `stop` is called before, what has started is stopped and the error thrown. */
  async start(): Promise<void> {
    try {
      await this.startAll();
      this.isStarted = true;
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  private async startAll(): Promise<void> {
    const { startup } = this;
    const { ha, predecessor } = this.parts;
    await startup.run({ stop: () => this.children.stop() });
    for (const { unit } of this.parts.plans) this.children.adopt(unit, predecessor?.processOf(unit));
    await startup.run({ stop: () => predecessor?.endAll() });
    if (ha) this.units.push(ha.loadBalancer);
    if (ha) await startup.run(ha.loadBalancer);
    await this.startBroker();
    this.ownBus = await startup.open(
      async () => this.tap.tapped(await this.connect('orrery'), 'orrery'),
      (bus) => bus.close(),
    );
    await startup.run(this.links.routing);
    if (this.watchdog) await startup.run(this.watchdog);
    await startup.run({ stop: () => this.processes.stop() });
    if (this.parts.processes && this.parts.nodeProcesses === 'shared')
      await this.processes.prepareShared(this.parts.plans);
    const services: Unit[] = [];
    for (const plan of this.parts.plans) services.push(await this.unitOf(plan, this.links));
    this.units.push(...services);
    if (this.parts.processes && !predecessor) this.processes.preload(this.parts.plans);
    let late: Unit[] = [];
    for (const group of predecessor ? this.upgradeGroups(services) : startGroups(services)) {
      await this.startTogether(group.filter((unit) => !late.includes(unit)));
      if (!group.includes(services.findLast(({ service }) => service === 'apiserver') as Unit)) continue;
      await this.parts.afterApiServers?.();
      if (!this.parts.processes && !predecessor && (await this.links.assignNodes(this.parts.host)))
        late = services.filter(({ service }) => service === 'controller-manager');
    }
    await this.startTogether(late);
    if (predecessor === undefined) return;
    await predecessor.endAll();
    await this.broker?.forgetPredecessor();
  }

  /** One by one, except for the instances of a shared process, which is replaced as a whole. */
  private upgradeGroups(services: readonly Unit[]): Unit[][] {
    const groups = Map.groupBy(services, (unit) => this.processes.shared.get(unit.instance) ?? unit);
    return [...groups.values()];
  }

  private async startTogether(group: readonly Unit[]): Promise<void> {
    const start = (unit: Unit) =>
      this.natsPeers ? startWithRetries(() => unit.start(), this.parts.host, this.stopping.signal) : unit.start();
    await this.startup.run({
      start: async () => void (await Promise.all(group.map(start))),
      stop: async () => void (await Promise.all(group.map((unit) => unit.stop()))),
    });
  }

  /** Stops everything in the reverse order of its start. */
  async stop(): Promise<void> {
    this.stopping.abort();
    this.watchdog?.stop();
    await this.broker?.endFaults();
    // First, so that local binaries still reach the API while they terminate.
    await this.localPods.stop();
    await this.startup.stop();
    await this.operations.close();
    this.ownBus = undefined;
  }

  /** The launcher's own connection, which may ask everything. */
  get bus(): Bus {
    if (!this.ownBus) throw new Error('the cluster has not been started');
    return this.ownBus;
  }

  /** The pods that run a local binary, if the services share this process. */
  get localPods(): InProcessLinks['localPods'] {
    return this.links.localPods;
  }

  /** The CRI of each node with real containers, by the node's name. */
  get realRuntimes(): ReadonlyMap<string, CriEndpoint> {
    const runtimes = new Map<string, CriEndpoint>();
    for (const plan of this.allPlans) {
      if (plan.service !== 'container-runtime' || plan.settings.driver.kind !== 'runc') continue;
      const { nodeName, criSocket } = plan.settings;
      runtimes.set(
        nodeName,
        this.parts.processes ? new UnixSocketCriEndpoint(criSocket) : this.links.endpoint(nodeName),
      );
    }
    return runtimes;
  }

  /** A backup of storage, with all that was acknowledged before. */
  backup(): AsyncIterable<Uint8Array> {
    return this.bus.requestMany(this.subjects.backup(), new Uint8Array(), { timeoutMs: BACKUP_CHUNK_TIMEOUT_MS });
  }

  /** Has a service carry out an order. Throws `UnknownUnitError` and `RefusedOrderError`. */
  async order(name: string, order: NonNullable<controlv1.Request['order']>): Promise<void> {
    const plan = this.parts.plans.find(({ unit }) => unit === name);
    if (!plan)
      throw new UnknownUnitError(
        name,
        this.parts.plans.map(({ unit }) => unit),
      );
    const subject = this.subjects.control(plan.service, plan.instance);
    try {
      await this.bus.request(subject, controlv1.Request.encode({ order }).finish());
    } catch (error) {
      if (!(error instanceof RemoteError)) throw error;
      throw new RefusedOrderError(name, error.remoteMessage, { cause: error });
    }
  }

  /**
   * Gives services the certificates of new plans for the same cluster: those that run use them from now on, others when they start. Throws when a service
   * has not taken them; with the next call it gets them again. The broker gets its own, which clients read with their next connection.
   */
  async renewCertificates(plans: readonly ServicePlan[], broker?: BrokerCertificates): Promise<void> {
    const failures: unknown[] = [];
    if (broker) await this.broker?.renewCertificates(broker).catch((error: unknown) => failures.push(error));
    for (const plan of plans) {
      if (isDeepStrictEqual(plan.settings, this.plans.get(plan.unit)?.settings)) continue;
      await this.renewCertificatesOf(plan).catch((error: unknown) => failures.push(error));
    }
    if (failures.length > 0) throw new AggregateError(failures, 'services have not taken their new certificates');
  }

  private async renewCertificatesOf(plan: ServicePlan): Promise<void> {
    if (this.parts.processes) await this.writeServiceFile(plan);
    const { state } = await this.unit(plan.unit).status();
    const settings = JSON.stringify(plan.settings);
    if (state === 'running') await this.order(plan.unit, { $case: 'renewCertificates', value: { settings } });
    this.plans.set(plan.unit, plan);
    this.logger.info('certificates renewed', { unit: plan.unit });
  }

  /** Adapts the bus to the cluster's servers. Repeat it after an error. */
  async place(placement: HostPlacement): Promise<void> {
    const { broker, units } = this;
    await this.mirrorLog?.();
    await broker?.place(placement).finally(() => units.splice(0, 1, ...broker.units));
  }

  /** The users' events on NATS servers of our own. */
  get storedEvents(): NatsBroker['events'] | undefined {
    return this.broker?.events;
  }

  /** While other hosts have NATS servers. */
  get natsPeers(): PeerCare | undefined {
    return this.broker?.peers;
  }

  /** Does some work on a connection that may call storage. */
  async withStorageBus<T>(work: (bus: Bus) => Promise<T>): Promise<T> {
    const bus = await this.connect('apiserver');
    return work(bus).finally(() => bus.close());
  }

  /** Restarts the instances whose settings differ, one at a time, and drops those that the plans lack. */
  async replan(plans: readonly ServicePlan[]): Promise<void> {
    for (const { unit: name, settings } of this.allPlans) {
      const plan = plans.find(({ unit }) => unit === name);
      if (plan && !isDeepStrictEqual(plan.settings, settings)) await this.restart([plan]);
      if (plan) continue;
      await this.unit(name).stop();
      this.units.splice(this.units.indexOf(this.unit(name)), 1);
      this.plans.delete(name);
    }
  }

  /** Starts services again, with new plans. */
  async restart(plans: readonly ServicePlan[]): Promise<void> {
    await Promise.all(
      plans.map(async (plan) => {
        await this.unit(plan.unit).stop();
        this.plans.set(plan.unit, plan);
        if (this.parts.processes) await this.writeServiceFile(plan);
        if (this.ownBus) await this.unit(plan.unit).start();
      }),
    );
  }

  /** Of the NATS servers, by their names. */
  get brokerFaults(): ReadonlyMap<string, BrokerFaults> {
    return this.broker?.faults ?? new Map();
  }

  /** In the order of `status`. */
  get allUnits(): readonly Unit[] {
    return this.units;
  }

  /** Of the units that are services. */
  get allPlans(): readonly ServicePlan[] {
    return [...this.plans.values()];
  }

  async status(): Promise<UnitStatus[]> {
    const units = await Promise.all(this.units.map((unit) => unit.status()));
    const lagged = withLag(units, this.revisions);
    // A worker's NATS has no registry log to lead.
    const hasLeaders = !this.natsPeers && !this.parts.isWorker;
    return (hasLeaders ? withLeaderCheck(lagged) : lagged).map((unit) => {
      const definition = this.plans.get(unit.instance)?.definition;
      return definition ? { ...unit, serves: servedSubjects(definition) } : unit;
    });
  }

  /** Throws `UnknownUnitError`, and before everything has started a `StillStartingError`. */
  unit(name: string): Unit {
    // A part whose start is interrupted has failed to start, and with it the cluster.
    if (!this.isStarted) throw new StillStartingError(name);
    const unit = this.units.find((candidate) => candidate.instance === name);
    if (!unit)
      throw new UnknownUnitError(
        name,
        this.units.map((candidate) => candidate.instance),
      );
    return unit;
  }

  /** A unit, or with `--topology ha` a machine with all that it carries: `machine-2`. Throws as `unit` does. */
  unitOrMachine(name: string): Pick<Unit, 'start' | 'stop' | 'kill'> {
    this.pace.alert();
    const carried = this.units.filter(
      (unit) => this.parts.ha && machineOf(unit) === Number(/^machine-(\d)$/.exec(name)?.[1]),
    );
    return carried.length > 0 && this.isStarted ? new MachineUnit(carried) : this.unit(name);
  }

  get streams(): DeclaredStream[] {
    return declaredStreams(this.parts.plans);
  }

  private async startBroker(): Promise<void> {
    const { bus, externalBroker } = this.parts;
    if (bus === 'memory') return this.startMemoryBroker();
    await this.connectThrough(await (externalBroker ? this.useExternal(externalBroker) : this.startNats()));
  }

  private async useExternal(broker: ExternalBroker): Promise<ExternalBroker> {
    this.units.push(broker);
    await this.startup.run({ stop: () => broker.close() });
    const record = async () => this.revisions.record((await this.storageRevision().catch(() => 0)) ?? 0);
    await this.startup.open(
      async () => this.parts.host.timers.every(REVISION_INTERVAL_MS, () => void record()),
      (timer) => timer.cancel(),
    );
    return broker;
  }

  private async startMemoryBroker(): Promise<void> {
    const { timers, logger } = this.parts.host;
    const broker = new MemoryBroker({ timers, logger });
    this.connect = async (role) =>
      broker.connect({ user: busUserName(role), rights: rightsInMemory(this.parts.plans, this.subjects, role) });
    await this.expireLogsOf(broker);
  }

  private async expireLogsOf(broker: MemoryBroker): Promise<void> {
    await this.startup.open(
      async () => this.parts.host.timers.every(REGISTRY_LOG_AGE_MAX_MS, () => broker.expireLogs()),
      (timer) => timer.cancel(),
    );
  }

  private async startNats(): Promise<NatsBroker> {
    const { layout, host, childProcesses, plans, brokerCertificates: certificates, ha, predecessor } = this.parts;
    const ofNodes = plans.filter((plan) => (plan.definition ?? services[plan.service]).perNode);
    const nodes = [...new Set(ofNodes.map((plan) => plan.instance))];
    const users = (password: (user: string) => string) =>
      serviceUsers({
        cluster: clusterName,
        nodes,
        password,
        registryWriter: plans.some(({ service }) => service === 'storage') ? 'storage' : 'apiserver',
        services: [...busServices(plans), busObserver, streamKeeper],
      });
    const servers = { folder: layout.broker, routePorts: ha?.routePorts, certificates, users, predecessor };
    const broker = new NatsBroker({
      ...servers,
      placement: this.parts.placement,
      declared: this.streams.map(({ name }) => ({ cluster: clusterName, name })),
      host,
      childProcesses,
      revisions: this.revisions,
      pace: this.pace,
      storageRevision: () => this.storageRevision(),
      onProcess: (unit, processId) => this.children.note(unit, processId),
    });
    this.broker = broker;
    this.units.push(...broker.units);
    await this.startup.run(broker);
    return broker;
  }

  private async connectThrough(broker: NatsBroker | ExternalBroker): Promise<void> {
    const { plans, host } = this.parts;
    const { timers, clock, ids, random, logger } = host;
    const connect = (role: ServicePlan['role']): Promise<Bus> =>
      NatsBus.connect({ ...broker.credentials(role), timers, clock, ids, random, logger });
    if (this.parts.processes) {
      this.connect = connect;
      return;
    }
    const near = new ProcessBroker({ timers, logger });
    this.connect = async (role) =>
      new NearFirstBus(near, await connect(role), busUserName(role), rightsInMemory(plans, this.subjects, role));
    await this.expireLogsOf(near);
    const ended = new AbortController();
    let far: Bus | undefined;
    await this.startup.run({ stop: () => far?.close() });
    await this.startup.run({ stop: () => ended.abort() });
    this.mirrorLog = async () => {
      far = await connect('orrery');
      await mirrorRegistryLog(near, far, this.subjects, host, ended.signal);
      this.mirrorLog = undefined;
    };
    if (this.parts.placement) await this.mirrorLog();
  }

  private async storageRevision(): Promise<number | undefined> {
    const members = this.units.filter(({ service }) => service === 'storage');
    const statuses = await Promise.all(members.map((member) => member.status()));
    return statuses.find(({ leader, healthy }) => leader || (healthy && this.natsPeers))?.revision;
  }

  /** The instances that are connected to such a server cannot respond. */
  private async isBrokerSilent(): Promise<boolean> {
    const brokers = this.units.filter((unit) => unit instanceof BrokerUnit);
    const observations = await Promise.all(brokers.map((broker) => broker.observe()));
    return observations.some((observed) => observed !== undefined && observed.report === undefined);
  }

  private async unitOf(plan: ServicePlan, links: InProcessLinks): Promise<Unit> {
    const { processes, predecessor, host } = this.parts;
    if (!processes) return this.inProcessUnit(plan, links);
    const unit = this.processes.unitOf(plan);
    const prepare = () => this.writeServiceFile(plan);
    const health = () => askStatus(this.bus, this.subjects.status(plan.service, plan.instance));
    const succeed = async () => {
      // An instance in the shared process has no process of its own to take the old one's place in the records.
      await this.children.note(plan.unit, undefined);
      await prepare();
    };
    if (predecessor) return new SuccessorUnit({ unit, predecessor, timers: host.timers, prepare: succeed, health });
    await prepare();
    return unit;
  }

  private inProcessUnit(plan: ServicePlan, links: InProcessLinks): Unit {
    const { host, layout, processId, time } = this.parts;
    const real = systemHost({
      ...host,
      dataFolder: layout.service(plan.unit),
      logger: host.logger.child({ unit: plan.unit }),
    });
    const own = time ? hostInTime(plan, real, time) : real;
    return new InProcessUnit({
      service: plan.service,
      instance: plan.unit,
      processId,
      host: real,
      connect: async () => this.tap.tapped(await this.connect(plan.role), plan.unit),
      launch: (bus, signal) => {
        const context = { host: own, bus, subjects: this.subjects, instance: plan.instance };
        const current = this.plans.get(plan.unit) ?? plan;
        const launched = launchInProcess(current, context, links, { processId, version: ORRERY_VERSION }, signal);
        if (plan.definition === undefined) return launched;
        return launched.catch((cause: unknown) => {
          if (signal.aborted) throw cause;
          real.logger.error('service did not start', { error: cause });
          throw new EndedWhileStartingError(plan.unit, layout.logFile('orrery'), errorMessage(cause), { cause });
        });
      },
      health: () => askStatus(this.bus, this.subjects.status(plan.service, plan.instance)),
    });
  }

  /** What the service reads at each start of its process. */
  private async writeServiceFile(plan: ServicePlan): Promise<void> {
    const { layout } = this.parts;
    const file: ServiceFile<unknown> = {
      cluster: clusterName,
      instance: plan.instance,
      bus: (this.parts.externalBroker ?? this.broker)?.credentials(plan.role, this.parts.ha && machineOf(plan)),
      folder: layout.service(plan.unit),
      settings: plan.settings,
    };
    await new FileDisk(layout.root).writeFile(`run/${plan.unit}.json`, Buffer.from(JSON.stringify(file)));
  }
}
