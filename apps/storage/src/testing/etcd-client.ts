import type { MemoryGrpcServer, MemoryStream } from '@orrery/grpc';
import { etcdserverpb, mvccpb } from '@orrery/proto/etcd';
import { StorageCluster } from './storage-cluster.ts';

const pb = etcdserverpb;
type Request<Message extends { fromPartial(fields: never): unknown }> = Partial<ReturnType<Message['fromPartial']>>;

/** Starts members that serve etcd's API in memory, and waits until the leader has committed their URLs. */
export async function startEtcdCluster(
  size: number,
  log: { snapshotAfterBytes?: number; keptEntriesMax?: number } = {},
) {
  const names = Array.from({ length: size }, (_, index) => `storage-${index + 1}`);
  const cluster = new StorageCluster(names, 1, {
    etcd: { listen: 'memory:2379' },
    electionTimeoutMs: 500,
    heartbeatMs: 100,
    log,
  });
  await cluster.start();
  const leader = await cluster.untilLed();
  await cluster.time.advance('1s');
  const clients = [leader, ...names.filter((name) => name !== leader)].map((name) => new EtcdClient(cluster, name));
  const [atLeader, atFollower, atOther] = clients as [EtcdClient, EtcdClient, EtcdClient];
  return { cluster, atLeader, atFollower, atOther };
}

/** A client of one member's etcd API. Each call lets virtual time pass until it has its response. */
export class EtcdClient {
  constructor(
    private readonly cluster: StorageCluster,
    readonly member: string,
  ) {}

  /** For calls that are made while somebody else lets time pass. */
  get server(): MemoryGrpcServer {
    return this.cluster.etcd(this.member);
  }

  /** Resolves with the revision. */
  async put(key: string, value = 'value', lease = '0'): Promise<number> {
    return revisionOf(await this.cluster.settled(this.server.call(pb.KVService.put, putRequest(key, value, lease))));
  }

  /** Resolves with the revision. */
  async delete(key: string, rangeEnd = ''): Promise<number> {
    const request = pb.DeleteRangeRequest.fromPartial({ key: Buffer.from(key), rangeEnd: Buffer.from(rangeEnd) });
    return revisionOf(await this.cluster.settled(this.server.call(pb.KVService.deleteRange, request)));
  }

  get(key: string, request: Request<typeof pb.RangeRequest> = {}): Promise<etcdserverpb.RangeResponse> {
    return this.cluster.settled(this.server.call(pb.KVService.range, rangeRequest(key, request)));
  }

  txn(...success: etcdserverpb.RequestOp['request'][]): Promise<etcdserverpb.TxnResponse> {
    const request = { compare: [], success: success.map((request) => ({ request })), failure: [] };
    return this.cluster.settled(this.server.call(pb.KVService.txn, request));
  }

  /** Resolves when all members that can be reached have applied it. */
  async compact(revision: number): Promise<void> {
    // A compaction waits for the registry log.
    await this.cluster.time.advance('1s');
    await this.cluster.settled(this.server.call(pb.KVService.compact, { revision, physical: false }));
    await this.cluster.time.advance('1s');
  }

  grant(ID: string, TTL: number): Promise<etcdserverpb.LeaseGrantResponse> {
    return this.cluster.settled(this.server.call(pb.LeaseService.leaseGrant, { ID, TTL }));
  }

  timeToLive(ID: string): Promise<etcdserverpb.LeaseTimeToLiveResponse> {
    return this.cluster.settled(this.server.call(pb.LeaseService.leaseTimeToLive, { ID, keys: true }));
  }

  /** Resolves with the TTL; somebody else lets time pass. */
  keepAlive(ID: string): Promise<number> {
    return new Promise((resolve, reject) => {
      const stream = this.server.open(pb.LeaseService.leaseKeepAlive, ({ TTL }) => {
        resolve(TTL);
        stream.close();
      });
      stream.ended.catch(reject);
      stream.send({ ID });
    });
  }

  /** Fills a small Raft log with entries that change nothing, until snapshots have replaced what it held. */
  async outgrowLog(): Promise<void> {
    for (let count = 0; count < 6; count++) {
      await this.delete('absent'.repeat(500));
      await this.cluster.time.advance('200ms');
    }
  }

  async metric(name: string): Promise<number> {
    const page = await this.server.get('/metrics');
    return Number(new RegExp(`^${name} (.+)$`, 'm').exec(page?.body ?? '')?.[1]);
  }

  hash(): Promise<etcdserverpb.HashKVResponse> {
    return this.cluster.settled(this.server.call(pb.MaintenanceService.hashKv, { revision: 0 }));
  }

  watches(): Watches {
    return new Watches(this.cluster, this.server);
  }

  /** What a new watch of one key is sent, apart from its creation. */
  async replay(key: string, startRevision: number): Promise<string[]> {
    const watches = this.watches();
    await watches.create(key, { startRevision });
    watches.stream.close();
    return watches.received.slice(1);
  }
}

/** One watch stream. */
class Watches {
  readonly responses: etcdserverpb.WatchResponse[] = [];
  readonly stream: MemoryStream<etcdserverpb.WatchRequest>;

  constructor(
    private readonly cluster: StorageCluster,
    server: MemoryGrpcServer,
  ) {
    this.stream = server.open(pb.WatchService.watch, (response) => void this.responses.push(response));
  }

  /** One line for each event, and for each response without events. */
  get received(): string[] {
    return this.responses.flatMap(linesOf);
  }

  create(key: string, request: Request<typeof pb.WatchCreateRequest> = {}): Promise<void> {
    const value = pb.WatchCreateRequest.fromPartial({ key: Buffer.from(key), ...request });
    return this.send({ $case: 'createRequest', value });
  }

  cancel(watchId: number): Promise<void> {
    return this.send({ $case: 'cancelRequest', value: { watchId } });
  }

  requestProgress(): Promise<void> {
    return this.send({ $case: 'progressRequest', value: {} });
  }

  resume(): Promise<void> {
    this.stream.resume();
    return this.cluster.time.settle();
  }

  private send(requestUnion: etcdserverpb.WatchRequest['requestUnion']): Promise<void> {
    this.stream.send({ requestUnion });
    return this.cluster.time.settle();
  }
}

function linesOf(response: etcdserverpb.WatchResponse): string[] {
  if (response.compactRevision > 0) return [`compacted ${response.compactRevision}`];
  if (response.canceled) return [`canceled ${response.watchId}`];
  if (response.created) return ['created'];
  if (response.events.length === 0) return [`progress ${revisionOf(response)}`];
  return response.events.map(
    ({ type, kv }) => `${mvccpb.Event_EventType[type]} ${Buffer.from(kv?.key ?? [])} ${kv?.modRevision}`,
  );
}

export function putRequest(key: string, value = 'value', lease = '0'): etcdserverpb.PutRequest {
  return pb.PutRequest.fromPartial({ key: Buffer.from(key), value: Buffer.from(value), lease });
}

export function rangeRequest(key: string, request: Request<typeof pb.RangeRequest> = {}): etcdserverpb.RangeRequest {
  return pb.RangeRequest.fromPartial({ key: Buffer.from(key), ...request });
}

export function revisionOf(response: { header: etcdserverpb.ResponseHeader | undefined }): number {
  return response.header?.revision ?? 0;
}
