import { join } from 'node:path';
import { Metadata } from '@grpc/grpc-js';
import { NatsBus, Subjects, serviceUsers } from '@orrery/bus';
import { Chaos, clusterOnBus, serviceInstance } from '@orrery/chaos';
import { busServices } from '@orrery/cluster';
import { NatsServer } from '@orrery/nats-server';
import { etcdserverpb } from '@orrery/proto/etcd';
import { type Host, MemoryLogger, Reaper, systemHost, systemProcesses } from '@orrery/runtime';
import { type StorageConfig, storageService } from '@orrery/storage';
import { freePort } from '@orrery/testing';
import { answer } from '../../resilience/storage/etcd-access.ts';
import { eventually } from '../../support/eventually.ts';
import { PowerDisk } from './power-disk.ts';
import { ServiceMember } from './service-member.ts';

export const clusterName = 'robustness';
export const electionTimeoutMs = 500;
const callTimeoutMs = 2_000;

export interface ServiceClusterOptions {
  readonly program: string;
  readonly directory: string;
  readonly size: number;
  readonly log: NonNullable<StorageConfig['log']>;
  /** Each member gets a `PowerDisk`. */
  readonly losesPower: boolean;
  /** A member exited by itself. */
  onCrash(error: Error): void;
}

/** NATS and the processes of the storage service, without an API server: the validators need a store that nobody else writes to. */
export class ServiceCluster {
  readonly members: ServiceMember[] = [];
  /** They outlast `stop`, so that the WALs can be read. */
  readonly disks = new Map<ServiceMember, PowerDisk>();
  readonly broker: NatsServer;
  readonly host: Host;
  private readonly reaper = new Reaper();
  private readonly started = new AsyncDisposableStack();

  constructor(private readonly options: ServiceClusterOptions) {
    const folder = join(options.directory, 'nats');
    this.host = systemHost({ dataFolder: folder, logger: new MemoryLogger() });
    const { disk, timers, logger } = this.host;
    const users = serviceUsers({
      cluster: clusterName,
      nodes: [],
      services: busServices([]),
      password: (user) => user,
    });
    const processes = this.reaper.watching(systemProcesses);
    this.broker = new NatsServer({ folder, disk, port: 0, users, processes, timers, logger });
  }

  async start(): Promise<void> {
    const { program, directory, size, log, onCrash } = this.options;
    this.started.defer(() => this.reaper.stop());
    this.started.defer(() => this.broker.kill());
    await this.broker.start();
    const members = Array.from({ length: size }, (_, index) => `storage-${index + 1}`);
    for (const member of members) {
      const endpoint = `127.0.0.1:${await freePort()}`;
      const settings = { member, members, electionTimeoutMs, log, etcd: { listen: endpoint } };
      const place = { cluster: clusterName, instance: member, folder: join(directory, member) };
      const file = { ...place, bus: this.login('storage'), settings };
      const added = new ServiceMember({ program, file, endpoint, reaper: this.reaper, onCrash });
      this.members.push(added);
      this.started.defer(() => added.close());
      if (this.options.losesPower) await this.disks.getOrInsert(added, new PowerDisk(added.directory)).create();
      added.start();
    }
    await this.allServe();
  }

  stop(): Promise<void> {
    return this.started.disposeAsync();
  }

  /** Injects the faults of the catalogue, as `orrery chaos --bus-file` does. */
  async chaos(): Promise<Chaos> {
    const { host } = this;
    const bus = await NatsBus.connect({ ...host, ...this.login('orrery') });
    this.started.defer(() => bus.close());
    const instances = this.members.map(({ name }) => serviceInstance(storageService, name, true));
    return new Chaos(clusterOnBus({ host, bus, subjects: new Subjects(clusterName) }, instances));
  }

  /** Resolves when each member has served a linearizable read. */
  async allServe(): Promise<void> {
    await Promise.all(
      this.members.map((member) => eventually(`${member.name} serves`, async () => (await revisionAt(member)) > 0)),
    );
  }

  /** Resolves when the clients have written so many more revisions, as `member` sees it. */
  async moreWritten(revisions: number, member = this.members[0] as ServiceMember): Promise<void> {
    let first: number | undefined;
    await eventually(`${revisions} more revisions are written`, async () => {
      const revision = await revisionAt(member);
      first ??= revision;
      return revision >= first + revisions;
    });
  }

  /** The leader comes first. */
  async byRole(): Promise<[leader: ServiceMember, follower: ServiceMember, ...others: ServiceMember[]]> {
    let leader: ServiceMember | undefined;
    await eventually('a member leads', async () => {
      const statuses = await Promise.all(this.members.map(statusOf));
      leader = this.members[statuses.findIndex(({ header, leader }) => leader === header?.memberId)];
      return leader !== undefined;
    });
    return [leader, ...this.members.filter((member) => member !== leader)] as [ServiceMember, ServiceMember];
  }

  private login(user: string) {
    return { servers: [this.broker.address], user, password: user };
  }
}

export function statusOf({ maintenance }: ServiceMember): Promise<etcdserverpb.StatusResponse> {
  return answer((done) => maintenance.status({}, ...inTime(), done));
}

/** The arguments of a gRPC call that give it a deadline. */
export function inTime(): [Metadata, { deadline: number }] {
  return [new Metadata(), { deadline: Date.now() + callTimeoutMs }];
}

async function revisionAt({ kv }: ServiceMember): Promise<number> {
  const request = etcdserverpb.RangeRequest.fromPartial({ key: Buffer.from('probe') });
  const { header } = await answer<etcdserverpb.RangeResponse>((done) => kv.range(request, ...inTime(), done));
  return header?.revision ?? 0;
}
