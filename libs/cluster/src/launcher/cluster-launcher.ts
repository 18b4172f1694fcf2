import { isDeepStrictEqual } from 'node:util';
import { type Bus, type DeclaredStream, RemoteError, Subjects, servedSubjects } from '@orrery/bus';
import { type CriEndpoint, UnixSocketCriEndpoint } from '@orrery/cri';
import { OperationJournal } from '@orrery/history';
import type { BrokerCertificates, BrokerFaults, HostPlacement, NatsBroker, PeerCare } from '@orrery/nats-server';
import { controlv1 } from '@orrery/proto';
import {
  type AdjustableTime,
  errorMessage,
  FileDisk,
  type Logger,
  type Milliseconds,
  systemHost,
} from '@orrery/runtime';
import {
  ORRERY_VERSION,
  ProbePace,
  RevisionHistory,
  type ServiceFile,
  Startup,
  type Unit,
  type UnitStatus,
} from '@orrery/service';
import { clusterName } from '../cluster-plan/cluster-name.ts';
import type { ServicePlan } from '../cluster-plan/cluster-plan.ts';
import { machineOf } from '../cluster-plan/ha-placement.ts';
import type { ProcessRecords } from '../process-records/process-records.driver.ts';
import { declaredStreams } from './bus-services.ts';
import { BusTap, busObserver } from './bus-tap.ts';
import { ChildProcesses } from './child-processes.ts';
import { type BusChoice, ClusterBus } from './cluster-bus.ts';
import { InProcessUnit } from './in-process-unit.ts';
import { MachineUnit } from './machine-unit.ts';
import type { Predecessor } from './predecessor.ts';
import { EndedWhileStartingError, type ServiceCommand } from './process-unit.ts';
import { hostInTime, InProcessLinks, launchInProcess } from './service-catalog.ts';
import { ServiceProcesses } from './service-processes.driver.ts';
import { askStatus } from './service-status.ts';
import type { sharedProcessName } from './shared-process-messages.ts';
import { startGroups } from './start-stage.ts';
import { startWithRetries } from './start-with-retries.ts';
import { SuccessorUnit } from './successor-unit.ts';
import { RefusedOrderError, StillStartingError, UnknownUnitError } from './unit-errors.ts';
import { withLag, withLeaderCheck } from './unit-progress.ts';
import { Watchdog } from './watchdog/watchdog.ts';

/** A member lays the whole file out before it sends the first part. */
const BACKUP_CHUNK_TIMEOUT_MS = 60_000;

export interface LauncherParts extends BusChoice {
  /** It runs only the services of a node, whose control plane is on other hosts. */
  readonly isWorker?: boolean;
  /** With `processes`: the services of all simulated nodes share one further process. */
  readonly nodeProcesses?: 'shared' | undefined;
  /** With `processes`: one that is silent for so long is restarted. Left out: none is. */
  readonly unresponsiveMax?: Milliseconds | undefined;
  readonly records: ProcessRecords;
  readonly processId: number;
  /** Runs a service as its own process, or the process that simulated nodes share. The configuration file, or the data directory, is appended. */
  readonly serviceCommand: (plan: ServicePlan | typeof sharedProcessName) => ServiceCommand;
  /** With `--topology ha`: a port for the routes of each NATS server, and what stands before the API servers. */
  readonly ha?: { readonly routePorts: readonly number[]; readonly loadBalancer: Unit } | undefined;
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
    connect: () => this.broker.connect('orrery'),
  }));
  private readonly startup = new Startup();
  private readonly stopping = new AbortController();
  private readonly children: ChildProcesses;
  private readonly broker: ClusterBus;
  private readonly services: Unit[] = [];
  private readonly revisions: RevisionHistory;
  private readonly watchdog: Watchdog | undefined;
  private isStarted = false;
  private readonly logger: Logger;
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
    this.broker = new ClusterBus(parts, {
      subjects: this.subjects,
      startup: this.startup,
      revisions: this.revisions,
      pace: this.pace,
      storageRevision: () => this.storageRevision(),
      onProcess: (unit, processId) => this.children.note(unit, processId),
    });
    this.tap = new BusTap(this.subjects, parts.processes ? () => this.broker.connect(busObserver.name) : undefined);
    this.plans = new Map(parts.plans.map((plan) => [plan.unit, plan]));
    const { processes, unresponsiveMax: limit, host } = parts;
    const isBrokerSilent = async () => (await this.broker.nats?.isSilent()) ?? false;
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
    if (ha) await startup.run(ha.loadBalancer);
    await this.broker.start();
    this.ownBus = await startup.open(
      async () => this.tap.tapped(await this.broker.connect('orrery'), 'orrery'),
      (bus) => bus.close(),
    );
    await startup.run(this.links.routing);
    if (this.watchdog) await startup.run(this.watchdog);
    await startup.run({ stop: () => this.processes.stop() });
    if (this.parts.processes && this.parts.nodeProcesses === 'shared')
      await this.processes.prepareShared(this.parts.plans);
    const services: Unit[] = [];
    for (const plan of this.parts.plans) services.push(await this.unitOf(plan, this.links));
    this.services.push(...services);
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
    await this.broker.nats?.forgetPredecessor();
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
    await this.broker.nats?.endFaults();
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
    if (broker) await this.broker.nats?.renewCertificates(broker).catch((error: unknown) => failures.push(error));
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
  place(placement: HostPlacement): Promise<void> {
    return this.broker.place(placement);
  }

  /** The users' events on NATS servers of our own. */
  get storedEvents(): NatsBroker['events'] | undefined {
    return this.broker.nats?.events;
  }

  /** While other hosts have NATS servers. */
  get natsPeers(): PeerCare | undefined {
    return this.broker.nats?.peers;
  }

  /** Does some work on a connection that may call storage. */
  async withStorageBus<T>(work: (bus: Bus) => Promise<T>): Promise<T> {
    const bus = await this.broker.connect('apiserver');
    return work(bus).finally(() => bus.close());
  }

  /** Restarts the instances whose settings differ, one at a time, and drops those that the plans lack. */
  async replan(plans: readonly ServicePlan[]): Promise<void> {
    for (const { unit: name, settings } of this.allPlans) {
      const plan = plans.find(({ unit }) => unit === name);
      if (plan && !isDeepStrictEqual(plan.settings, settings)) await this.restart([plan]);
      if (plan) continue;
      await this.unit(name).stop();
      this.services.splice(this.services.indexOf(this.unit(name)), 1);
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
    return this.broker.nats?.faults ?? new Map();
  }

  /** In the order of `status`. */
  get allUnits(): readonly Unit[] {
    const { ha } = this.parts;
    return [...(ha ? [ha.loadBalancer] : []), ...this.broker.units, ...this.services];
  }

  /** Of the units that are services. */
  get allPlans(): readonly ServicePlan[] {
    return [...this.plans.values()];
  }

  async status(): Promise<UnitStatus[]> {
    const units = await Promise.all(this.allUnits.map((unit) => unit.status()));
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
    const unit = this.allUnits.find((candidate) => candidate.instance === name);
    if (!unit)
      throw new UnknownUnitError(
        name,
        this.allUnits.map((candidate) => candidate.instance),
      );
    return unit;
  }

  /** A unit, or with `--topology ha` a machine with all that it carries: `machine-2`. Throws as `unit` does. */
  unitOrMachine(name: string): Pick<Unit, 'start' | 'stop' | 'kill'> {
    this.pace.alert();
    const carried = this.allUnits.filter(
      (unit) => this.parts.ha && machineOf(unit) === Number(/^machine-(\d)$/.exec(name)?.[1]),
    );
    return carried.length > 0 && this.isStarted ? new MachineUnit(carried) : this.unit(name);
  }

  get streams(): DeclaredStream[] {
    return declaredStreams(this.parts.plans);
  }

  private async storageRevision(): Promise<number | undefined> {
    const members = this.services.filter(({ service }) => service === 'storage');
    const statuses = await Promise.all(members.map((member) => member.status()));
    return statuses.find(({ leader, healthy }) => leader || (healthy && this.natsPeers))?.revision;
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
      connect: async () => this.tap.tapped(await this.broker.connect(plan.role), plan.unit),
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
      bus: this.broker.credentials(plan.role, this.parts.ha && machineOf(plan)),
      folder: layout.service(plan.unit),
      settings: plan.settings,
    };
    await new FileDisk(layout.root).writeFile(`run/${plan.unit}.json`, Buffer.from(JSON.stringify(file)));
  }
}
