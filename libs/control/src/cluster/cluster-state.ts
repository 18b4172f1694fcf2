import { serviceUnavailable } from '@orrery/api/objects';
import { isUnanswered } from '@orrery/bus';
import { encodeMessage, statev1 } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';
import type { ControlledCluster } from './controlled-cluster.ts';

type Operation = NonNullable<statev1.Request['operation']>;

/** With one more object of the largest size it stays below the payload limit. */
const batchBytesMax = 4 * 1024 * 1024;
const silenceMaxMs = 30_000;

/** A cluster's stored objects and requests, through its API servers. Throws `ServiceUnavailable` where none responds. */
export class ClusterState {
  constructor(private readonly cluster: Pick<ControlledCluster, 'bus' | 'subjects' | 'units'>) {}

  /** All objects at one revision. */
  async read(): Promise<statev1.StoredObject[]> {
    return (await this.toAny({ $case: 'read', value: {} })).flatMap(({ objects }) => objects);
  }

  /** Returns the number of conflicts. */
  async write(objects: readonly statev1.StoredObject[]): Promise<number> {
    let conflicts = 0;
    for (const batch of batchesOf(objects)) {
      const [response] = await this.toAny({ $case: 'write', value: { objects: batch } });
      conflicts += response?.conflicts ?? 0;
    }
    return conflicts;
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

  private get servers(): string[] {
    return this.cluster.units().flatMap(({ service, instance }) => (service === 'apiserver' ? instance : []));
  }

  private async toAny(operation: Operation): Promise<statev1.Response[]> {
    for (const server of this.servers) {
      const responses = await this.send(server, operation);
      if (responses) return responses;
    }
    throw serviceUnavailable('no API server responds');
  }

  private async toAll(operation: Operation): Promise<statev1.Response[]> {
    const responses = await Promise.all(this.servers.map((server) => this.send(server, operation)));
    if (responses.every((one) => one === undefined)) throw serviceUnavailable('no API server responds');
    return responses.flatMap((one) => one ?? []);
  }

  private async send(server: string, operation: Operation): Promise<statev1.Response[] | undefined> {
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
      throw error;
    }
  }
}

function* batchesOf(objects: readonly statev1.StoredObject[]): Iterable<statev1.StoredObject[]> {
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
