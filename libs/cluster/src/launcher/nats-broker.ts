import { join } from 'node:path';
import {
  type BrokerCertificates,
  type BrokerMember,
  BrokerStartError,
  type BusRole,
  type BusUser,
  busUserName,
  mergedRights,
  NatsServer,
} from '@orrery/bus';
import { FileDisk, type Host, type Milliseconds, type Processes } from '@orrery/runtime';
import type { ServiceFile } from '@orrery/service';
import { BrokerFaults } from './broker-faults.ts';
import { BrokerSupervisor } from './broker-health/broker-supervisor.ts';
import { EventKeeper } from './broker-health/event-keeper.ts';
import { KnownStreams } from './broker-health/known-streams.ts';
import { BrokerUnit } from './broker-unit.ts';
import type { Predecessor } from './predecessor.ts';
import { privately } from './private-processes.ts';
import type { RevisionHistory } from './revision-history.ts';

/** A cluster's start does not wait longer for JetStream data of its last run: writing the log again is quicker. */
const recoveryTimeout: Milliseconds = 30_000;

export interface NatsBrokerParts {
  readonly folder: string;
  /** Makes the cluster's users, with these passwords. */
  readonly users: (password: (user: string) => string) => BusUser[];
  readonly certificates: BrokerCertificates | undefined;
  /** One for each of several servers. Left out: there is one server. */
  readonly routePorts: readonly number[] | undefined;
  readonly predecessor: Predecessor | undefined;
  readonly host: Host;
  readonly childProcesses: Processes;
  readonly revisions: RevisionHistory;
  /** That of storage's leader, where one responds. */
  storageRevision(): Promise<number | undefined>;
  /** Called with each new process, and with `undefined` when it has ended. */
  onProcess(unit: string, processId: number | undefined): Promise<void>;
}

/** The NATS servers of a cluster, and how each service reaches them. */
export class NatsBroker {
  readonly units: readonly BrokerUnit[];
  /** By the name of the unit. */
  readonly faults: ReadonlyMap<string, BrokerFaults>;
  private readonly users: readonly BusUser[];
  private readonly supervisor: BrokerSupervisor;
  private readonly known: KnownStreams;
  private readonly keeper: EventKeeper;
  private isStopped = false;

  constructor(private readonly parts: NatsBrokerParts) {
    const formerUsers = parts.predecessor?.users ?? [];
    this.users = parts.users((user) => formerUsers.find(({ name }) => name === user)?.password ?? this.newPassword());
    const users = withRightsOf(formerUsers, this.users);
    const places = this.members().map((member) => ({ member, folder: join(parts.folder, member?.name ?? '') }));
    this.units = places.map(({ member, folder }, index) => this.unitOf(member, folder, index, users));
    this.known = new KnownStreams(new FileDisk(parts.folder), parts.host.logger);
    const shared = { ...parts, units: this.units, known: this.known };
    const probe = async () => (await this.supervisor.diagnose()).events;
    this.keeper = new EventKeeper({ ...shared, places, processes: privately(parts.childProcesses), probe });
    this.supervisor = new BrokerSupervisor({ ...shared, keeper: this.keeper });
    const faultsOf = (unit: BrokerUnit) =>
      new BrokerFaults(unit, this.units.length > 1, parts.host, parts.childProcesses);
    this.faults = new Map(this.units.map((unit) => [unit.instance, faultsOf(unit)]));
  }

  async start(): Promise<void> {
    const { predecessor } = this.parts;
    await this.known.load();
    try {
      await this.startOnEarlierData();
    } catch (error) {
      if (!(error instanceof BrokerStartError) || this.isStopped) throw error;
      await this.discardData();
      if (this.isStopped) throw error;
      await Promise.all(this.units.map((unit) => unit.start()));
    }
    const stuck = this.known.all.size > 0 && (await this.supervisor.diagnose()).stuckEvents;
    if (stuck) await this.keeper.rebuild(stuck);
    if (stuck && !this.isStopped) await Promise.all(this.units.map((unit) => unit.start()));
    if (!this.isStopped) this.supervisor.start();
    const server = this.units[0]?.server;
    if (server?.clientTls) await predecessor?.bridgeTo({ port: server.port, tls: server.clientTls });
  }

  /** Servers in trouble leave no data, so that the next start does not inherit it, unless users' events are among it. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.supervisor.stop();
    await this.keeper.stop();
    await this.supervisor.saveSequences();
    if (this.supervisor.isTroubled && !(await this.keeper.hasEvents())) await this.discardData();
    else await Promise.all(this.units.map((unit) => unit.stop()));
  }

  async endFaults(): Promise<void> {
    await Promise.all([...this.faults.values()].map((faults) => faults.close()));
  }

  /** Takes away the rights that only the services of the earlier version needed. */
  async forgetPredecessor(): Promise<void> {
    for (const { server } of this.units) await server.replaceUsers(this.users);
  }

  /** Throws where a server does not take them. */
  async renewCertificates(certificates: BrokerCertificates): Promise<void> {
    for (const { server } of this.units) await server.renewCertificates(certificates);
  }

  /** A service on a machine, counted from 1, tries that machine's server first: the death of another machine then leaves its connection alone. */
  credentials(role: BusRole, machine = 1): NonNullable<ServiceFile<unknown>['bus']> {
    const user = busUserName(role);
    const servers = [...this.units.slice(machine - 1), ...this.units.slice(0, machine - 1)].map((unit) => unit.server);
    return {
      servers: servers.map(({ address }) => address),
      user,
      password: this.users.find(({ name }) => name === user)?.password ?? '',
      tls: servers[0]?.clientTls,
    };
  }

  /** Worth a try: after a restore of storage, only the old log knows which revisions clients have seen. */
  private async startOnEarlierData(): Promise<void> {
    const timer = this.parts.host.timers.after(recoveryTimeout, () => {
      for (const unit of this.units) if (unit.isStarting) void unit.kill();
    });
    await Promise.all(this.units.map((unit) => unit.start())).finally(() => timer.cancel());
  }

  /** Stops the servers. Storage's leader writes the log again, and users' events are kept. */
  private async discardData(): Promise<void> {
    await Promise.all(this.units.map((unit) => unit.stop()));
    if (await this.keeper.hasEvents()) return this.keeper.rebuild('a server does not start on its data');
    this.parts.host.logger.warn('discarding the JetStream data');
    await Promise.all(this.units.map(({ server }) => server.discardStreams()));
  }

  private members(): (BrokerMember | undefined)[] {
    const { routePorts } = this.parts;
    if (routePorts === undefined) return [undefined];
    const shared = { routes: routePorts.map((port) => `127.0.0.1:${port}`), password: this.newPassword() };
    return routePorts.map((routePort, index) => ({ name: `nats-${index + 1}`, routePort, ...shared }));
  }

  private unitOf(
    member: BrokerMember | undefined,
    folder: string,
    index: number,
    users: readonly BusUser[],
  ): BrokerUnit {
    const { certificates, predecessor, host, childProcesses, onProcess } = this.parts;
    const name = member?.name ?? 'nats';
    const { timers } = host;
    const logger = host.logger.child({ unit: name });
    const server = new NatsServer({
      folder,
      disk: new FileDisk(folder),
      port: predecessor?.brokerPorts[index] ?? 0,
      users,
      certificates,
      member,
      processes: privately(childProcesses),
      timers,
      logger,
      isMonitored: true,
      onEnded: (exit) => void unit.ended(exit),
      onStoreFailure: () => this.supervisor.check(),
    });
    const unit: BrokerUnit = new BrokerUnit({
      instance: name,
      server,
      host: { timers, random: host.random, logger },
      health: () => this.supervisor.healthOf(name),
      admit: (request) => this.keeper.admit(unit, request),
      reservedBytes: () => this.reservedBytes(),
      onProcess: (processId) => onProcess(name, processId),
      // Before new events hide that a stream has lost its end.
      onStarted: () => this.known.all.size > 0 && this.supervisor.check(),
    });
    return unit;
  }

  private async reservedBytes(): Promise<number> {
    const observations = await Promise.all(this.units.map((unit) => unit.observe()));
    return Math.max(...observations.map((observed) => observed?.report?.reservedBytes ?? 0));
  }

  private newPassword(): string {
    return Buffer.from(this.parts.host.ids.bytes(24)).toString('base64url');
  }
}

/** Users that may do what either version of their service does. */
function withRightsOf(former: readonly BusUser[], users: readonly BusUser[]): BusUser[] {
  const merged = new Map(former.map((user) => [user.name, user]));
  for (const user of users) merged.set(user.name, { ...user, ...mergedRights(user, merged.get(user.name) ?? user) });
  return [...merged.values()];
}
