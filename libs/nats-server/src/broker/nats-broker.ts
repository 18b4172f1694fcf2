import { join } from 'node:path';
import {
  type BusRole,
  type BusUser,
  busUserName,
  mergedRights,
  rightsOf,
  type StreamKey,
  type Subjects,
} from '@orrery/bus';
import { FileDisk, type Host, type Processes } from '@orrery/runtime';
import type { ProbePace, RevisionHistory, ServiceFile } from '@orrery/service';
import type { BrokerCertificates } from '../server/broker-certificates.ts';
import { NatsServer } from '../server/nats-server.ts';
import type { BrokerMember } from '../server/nats-server-configuration.ts';
import { BrokerCopy } from './broker-copy.ts';
import { BrokerFaults } from './broker-faults.ts';
import { BrokerUnit } from './broker-unit.ts';
import { EventSyncer, syncUser } from './event-syncer.ts';
import type { BrokerCare } from './health/broker-care.ts';
import { LocalCare } from './health/local-care.ts';
import { type HostPlacement, memberOf, streamKeeper } from './hosts/host-placement.ts';
import { PeerCare } from './hosts/peer-care.ts';
import { leaveCluster } from './hosts/store-migration.ts';
import { privately } from './private-processes.ts';

/** What an upgrade keeps of the NATS servers of an earlier launcher, whose services still run. */
export interface FormerBroker {
  /** Where its services reach the NATS servers by TLS; empty where none does. */
  readonly brokerPorts: readonly number[];
  /** The passwords and rights of its services on the bus. */
  readonly users: readonly BusUser[];
}

export interface NatsBrokerParts {
  readonly subjects: Subjects;
  readonly folder: string;
  /** Makes the cluster's users, with these passwords. */
  readonly users: (password: (user: string) => string) => BusUser[];
  readonly certificates: BrokerCertificates | undefined;
  /** One for each of several servers. Left out: there is one server. */
  readonly routePorts: readonly number[] | undefined;
  /** On a server of a cluster that has had several. */
  readonly placement?: HostPlacement | undefined;
  /** Of the users' services. */
  readonly declared?: readonly StreamKey[];
  readonly predecessor: FormerBroker | undefined;
  readonly host: Host;
  readonly childProcesses: Processes;
  readonly revisions: RevisionHistory;
  /** Left out: the servers are probed every second. */
  readonly pace?: ProbePace;
  /** That of storage's leader, where one responds. */
  storageRevision(): Promise<number | undefined>;
  /** Called with each new process, and with `undefined` when it has ended. */
  onProcess(unit: string, processId: number | undefined): Promise<void>;
}

/** The NATS servers of a cluster, and how each service reaches them. */
export class NatsBroker {
  units: readonly BrokerUnit[] = [];
  /** By the name of the unit. */
  faults: ReadonlyMap<string, BrokerFaults> = new Map();
  private readonly users: readonly BusUser[];
  private readonly systemUser: Pick<BusUser, 'name' | 'password'>;
  private readonly syncer = new EventSyncer(() => this.units.map(({ server }) => server));
  private certificates: BrokerCertificates | undefined;
  private placement: HostPlacement | undefined;
  private care: BrokerCare;
  /** False while the server of a new placement has not started. */
  private isPlaced = true;
  private isStopped = false;

  constructor(private readonly parts: NatsBrokerParts) {
    const { users: formerUsers = [], brokerPorts = [] } = parts.predecessor ?? {};
    const password = (user: string) => formerUsers.find(({ name }) => name === user)?.password ?? this.newPassword();
    const syncRights = rightsOf(parts.subjects, syncUser);
    this.users = [...parts.users(password), { name: syncUser.name, password: password(syncUser.name), ...syncRights }];
    this.systemUser = { name: 'orrery:system', password: this.newPassword() };
    this.certificates = parts.certificates;
    this.placement = parts.placement;
    this.care = this.assemble(withRightsOf(formerUsers, this.users), brokerPorts);
  }

  async start(): Promise<void> {
    await this.startServers();
    if (this.hasStreams && !this.isStopped)
      await this.syncer.start({ ...this.parts.host, ...this.credentials(syncUser.name) });
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.syncer.stop();
    await this.care.stop();
  }

  /** What the launcher knows of the users' events. */
  get events(): Pick<BrokerCare, 'known' | 'copies'> {
    return this.care;
  }

  /** While other hosts have NATS servers. */
  get peers(): PeerCare | undefined {
    return this.care instanceof PeerCare ? this.care : undefined;
  }

  /** A server runs, but does not respond; neither can the instances that are connected to it. */
  async isSilent(): Promise<boolean> {
    return (await this.observe()).some((observed) => observed !== undefined && observed.report === undefined);
  }

  /** Adapts to other hosts' servers. For the first and after the last of them, `units` gets a new server on the same port. Repeat it after an error. */
  async place(placement: HostPlacement): Promise<void> {
    const isSameCluster =
      this.isPlaced && this.placement?.name === placement.name && this.placement.password === placement.password;
    this.placement = placement;
    if (isSameCluster) return this.peers?.place(placement);
    this.isPlaced = false;
    await this.endFaults();
    await this.care.stop();
    this.care = this.assemble(
      this.users,
      this.units.map(({ server }) => server.port),
    );
    await this.startServers();
    this.isPlaced = true;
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
    this.certificates = certificates;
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
      ...(this.hasStreams && { requestsSyncs: true }),
    };
  }

  private get hasStreams(): boolean {
    return (this.parts.declared?.length ?? 0) > 0;
  }

  private async startServers(): Promise<void> {
    if (this.placement && !this.peers) await leaveCluster(this.parts.folder);
    if (!this.isStopped) await this.care.start();
  }

  private assemble(users: readonly BusUser[], ports: readonly number[]): BrokerCare {
    const { parts, placement } = this;
    const { folder, host, childProcesses } = parts;
    const places = placement
      ? [{ member: memberOf(placement, parts.subjects, this.systemUser), folder }]
      : this.members().map((member) => ({ member, folder: join(folder, member?.name ?? '') }));
    const units = places.map((place, index) => this.unitOf(place.member, place.folder, ports[index] ?? 0, users));
    const isClustered = places[0]?.member !== undefined;
    this.units = units;
    this.faults = new Map(
      units.map((unit, index) => {
        const disk = new FileDisk(places[index]?.folder ?? folder);
        const copy = new BrokerCopy(unit, disk, () => ({ ...host, ...this.credentials(streamKeeper.name) }));
        return [unit.instance, new BrokerFaults(unit, copy, isClustered, host, childProcesses)];
      }),
    );
    const shared = { ...parts, processes: privately(childProcesses) };
    if (!placement || !isClustered || !units[0]) return new LocalCare({ ...shared, units, places });
    const system = { user: this.systemUser.name, password: this.systemUser.password };
    const access = (account: 'cluster' | 'system') => ({
      ...host,
      ...this.credentials(streamKeeper.name),
      ...(account === 'system' && system),
    });
    return new PeerCare({ ...shared, unit: units[0], access }, placement);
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
    port: number,
    users: readonly BusUser[],
  ): BrokerUnit {
    const { host, childProcesses, onProcess } = this.parts;
    const name = (member ?? this.placement)?.name ?? 'nats';
    const { timers } = host;
    const logger = host.logger.child({ unit: name });
    const server = new NatsServer({
      folder,
      disk: new FileDisk(folder),
      port,
      users,
      certificates: this.certificates,
      member,
      processes: privately(childProcesses),
      timers,
      logger,
      monitoringSecret: this.newPassword(),
      onEnded: (exit) => void unit.ended(exit),
      onStoreFailure: () => this.care.notice('storeFailure'),
    });
    const unit: BrokerUnit = new BrokerUnit({
      instance: name,
      server,
      host: { timers, clock: host.clock, random: host.random, logger },
      health: () => this.care.healthOf(name),
      admit: (request) => this.care.admit(unit, request),
      reservedBytes: () => this.reservedBytes(),
      onProcess: (processId) => onProcess(name, processId),
      onStopping: async () => this.care.copies.get(name)?.scrub(),
      onStarted: () => this.care.notice('started'),
    });
    return unit;
  }

  private async reservedBytes(): Promise<number> {
    return Math.max(...(await this.observe()).map((observed) => observed?.report?.reservedBytes ?? 0));
  }

  private observe() {
    return Promise.all(this.units.map((unit) => unit.observe()));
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
