import { serviceUnavailable } from '@orrery/api/objects';
import { isUnanswered, RemoteError } from '@orrery/bus';
import { encodeMessage, statev1 } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';
import type { ControlledCluster } from './controlled-cluster.ts';
import type { RunningOperation } from './running-operation.ts';

type StateRequest = NonNullable<statev1.Request['operation']>;

/** With one more object of the largest size it stays below the payload limit. */
const batchBytesMax = 4 * 1024 * 1024;
const silenceMaxMs = 30_000;
/** A request with more keys would come near the payload limit. */
const differingKeysMax = 10_000;

type Stored = statev1.StoredObject;

/** The objects of a cluster and of a snapshot, without those that are equal. */
interface Comparison {
  readonly current: readonly Stored[];
  readonly saved: readonly Stored[];
}

/** A cluster's stored objects and requests, through its API servers. Throws `ServiceUnavailable` where none responds. */
export class ClusterState {
  /** By a snapshot's objects: at revision `since` the cluster had the same, except under `keys`. */
  private readonly baselines = new WeakMap<readonly Stored[], statev1.Read>();

  constructor(private readonly cluster: Pick<ControlledCluster, 'bus' | 'subjects' | 'units'>) {}

  /** All objects at one revision. */
  async read(operation: RunningOperation): Promise<statev1.StoredObject[]> {
    const { objects, revision } = await this.readPages({ since: 0, keys: [] }, operation);
    this.baselines.set(objects, { since: revision, keys: [] });
    return objects;
  }

  /** Reads only what has changed since `all` was read or last compared, where the API server still knows that. */
  async compare(all: readonly Stored[], operation: RunningOperation): Promise<Comparison> {
    const baseline = this.baselines.get(all) ?? { since: 0, keys: [] };
    const { objects, revision, isPartial } = await this.readPages(baseline, operation);
    const current = new Map(objects.map((object) => [object.key, object]));
    const saved = all.filter(({ key, value }) => {
      const now = current.get(key);
      if (now === undefined) return !isPartial;
      return Buffer.compare(now.value, value) !== 0 || !current.delete(key);
    });
    const existing = [...current.values()].filter(({ modRevision }) => modRevision > 0);
    const keys = [...new Set([...existing, ...saved].map(({ key }) => key))];
    if (keys.length <= differingKeysMax) this.baselines.set(all, { since: revision, keys });
    else this.baselines.delete(all);
    return { current: existing, saved };
  }

  /** Writes one of `batchesOf`. */
  async write(objects: statev1.StoredObject[]): Promise<Pick<statev1.Response, 'conflicts' | 'revisions'>> {
    const [response] = await this.toAny({ $case: 'write', value: { objects } });
    return response ?? { conflicts: 0, revisions: [] };
  }

  /** The services of this Kubernetes version may need permissions that an older snapshot lacks. */
  async reconcileRbac(): Promise<void> {
    await this.toAny({ $case: 'reconcileRbac', value: {} });
  }

  /** The claims of node ports are not objects, so no snapshot has them. */
  async repairAddresses(): Promise<void> {
    await this.toAny({ $case: 'repairAddresses', value: {} });
  }

  /** 0 ends the block. */
  async blockWrites(durationMs: Milliseconds): Promise<void> {
    await this.toAll({ $case: 'blockWrites', value: { durationMs } });
  }

  /** Of each API server that runs. */
  async activity(): Promise<statev1.Activity[]> {
    return (await this.toAll({ $case: 'getActivity', value: {} })).flatMap(({ activity }) => activity ?? []);
  }

  private async readPages(value: statev1.Read, operation: RunningOperation) {
    const pages = await operation.wait('storage to read the objects', this.toAny({ $case: 'read', value }));
    const { revision = 0, isPartial = false } = pages[0] ?? {};
    return { objects: pages.flatMap(({ objects }) => objects), revision, isPartial };
  }

  private get servers(): string[] {
    return this.cluster.units().flatMap(({ service, instance }) => (service === 'apiserver' ? instance : []));
  }

  private async toAny(operation: StateRequest): Promise<statev1.Response[]> {
    for (const server of this.servers) {
      const responses = await this.send(server, operation);
      if (responses) return responses;
    }
    throw serviceUnavailable('no API server responds');
  }

  private async toAll(operation: StateRequest): Promise<statev1.Response[]> {
    const responses = await Promise.all(this.servers.map((server) => this.send(server, operation)));
    if (responses.every((one) => one === undefined)) throw serviceUnavailable('no API server responds');
    return responses.flatMap((one) => one ?? []);
  }

  private async send(server: string, operation: StateRequest): Promise<statev1.Response[] | undefined> {
    const { bus, subjects } = this.cluster;
    const request = encodeMessage(statev1.Request, { operation });
    const responses: statev1.Response[] = [];
    try {
      for await (const data of bus.requestMany(subjects.state(server), request, { timeoutMs: silenceMaxMs })) {
        responses.push(statev1.Response.decode(data));
      }
      return responses;
    } catch (error) {
      if (isUnanswered(error)) return undefined;
      throw error instanceof RemoteError ? serviceUnavailable(`${server}: ${error.remoteMessage}`) : error;
    }
  }
}

export function* batchesOf(objects: readonly statev1.StoredObject[]): Iterable<statev1.StoredObject[]> {
  let batch: statev1.StoredObject[] = [];
  let bytes = 0;
  for (const object of objects) {
    batch.push(object);
    bytes += object.key.length + object.value.length;
    if (bytes < batchBytesMax) continue;
    yield batch;
    [batch, bytes] = [[], 0];
  }
  if (batch.length > 0) yield batch;
}
