import { credentials, Metadata, type ServiceError } from '@grpc/grpc-js';
import { etcdserverpb as pb } from '@orrery/proto/etcd';
import { channelOptions } from '../storage/etcd-access.ts';

const prefix = 'written/';
const timeoutMs = 4_000;

/** One member's etcd API. Each call throws if the member does not serve it. */
export class MemberClient {
  private readonly kv: InstanceType<typeof pb.KVClient>;
  private readonly cluster: InstanceType<typeof pb.ClusterClient>;
  private readonly maintenance: InstanceType<typeof pb.MaintenanceClient>;

  constructor(address: string) {
    const insecure = credentials.createInsecure();
    this.kv = new pb.KVClient(address, insecure, channelOptions);
    this.cluster = new pb.ClusterClient(address, insecure, channelOptions);
    this.maintenance = new pb.MaintenanceClient(address, insecure, channelOptions);
  }

  /** Resolves with the revision of the write. */
  async put(key: string, value: string): Promise<number> {
    const request = pb.PutRequest.fromPartial({ key: Buffer.from(prefix + key), value: Buffer.from(value) });
    const { header } = await call<pb.PutResponse>((...rest) => this.kv.put(request, ...rest));
    return header?.revision ?? 0;
  }

  /** A linearizable read of all that `put` has written. */
  async read(): Promise<Map<string, string>> {
    const range = { key: Buffer.from(prefix), rangeEnd: Buffer.from(`${prefix}~`) };
    const request = pb.RangeRequest.fromPartial(range);
    const { kvs } = await call<pb.RangeResponse>((...rest) => this.kv.range(request, ...rest));
    const text = (bytes: Uint8Array) => Buffer.from(bytes).toString();
    return new Map(kvs.map(({ key, value }) => [text(key).slice(prefix.length), text(value)]));
  }

  async hashAt(revision: number): Promise<number> {
    return (await call<pb.HashKVResponse>((...rest) => this.maintenance.hashKv({ revision }, ...rest))).hash;
  }

  /** As this member knows them, sorted. */
  async voters(): Promise<string[]> {
    const request = pb.MemberListRequest.fromPartial({});
    const { members } = await call<pb.MemberListResponse>((...rest) => this.cluster.memberList(request, ...rest));
    return members.flatMap(({ name, isLearner }) => (isLearner ? [] : name)).sort();
  }

  close(): void {
    for (const client of [this.kv, this.cluster, this.maintenance]) client.close();
  }
}

type Done<Response> = (error: ServiceError | null, response: Response) => void;

function call<Response>(
  send: (metadata: Metadata, options: { deadline: number }, done: Done<Response>) => unknown,
): Promise<Response> {
  return new Promise((resolve, reject) =>
    send(new Metadata(), { deadline: Date.now() + timeoutMs }, (error, response) =>
      error ? reject(error) : resolve(response),
    ),
  );
}
