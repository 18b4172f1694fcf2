import { type Bus, isEventStream } from '@orrery/bus';
import { type DialOptions, dial, JetStreamApi, type StreamConfig } from '@orrery/bus/jet-stream';
import type { PeerChange } from './plan-peers.ts';

const removalTimeoutMs = 3_000;

interface PlacedStream {
  readonly config: StreamConfig;
  readonly cluster?: {
    readonly leader?: string;
    readonly replicas?: readonly { readonly name: string; readonly current: boolean }[];
  };
}

interface ConsumerConfigs {
  readonly consumers: readonly { readonly name: string; readonly config: object }[] | null;
  readonly missing?: readonly string[];
}

/** Reads and changes which servers of a NATS cluster have which stream. */
export class PeerAdmin {
  private readonly api: JetStreamApi;

  /** `system` has the credentials of the system account. */
  constructor(
    bus: Bus,
    private readonly system: DialOptions,
  ) {
    this.api = new JetStreamApi(bus, system.timers, system.random, { isClustered: true });
  }

  /** Throws while one of them has no leader. */
  async streams(isWanted = (_name: string) => true): Promise<PlacedStream[]> {
    const names = (await this.api.streamNames()).filter(isWanted);
    return Promise.all(names.map((name) => this.api.call<PlacedStream>(`$JS.API.STREAM.INFO.${name}`)));
  }

  async apply(change: PeerChange): Promise<void> {
    if (change.kind === 'remove') await this.remove(change.peer);
    else if (change.kind === 'create') await this.api.createStream(change.config);
    else await this.api.updateStream(change.config);
  }

  /** An event stream of which one of the servers has no current replica. */
  async unreplicated(servers: readonly string[]): Promise<string | undefined> {
    const isOn = ({ cluster }: PlacedStream, server: string) =>
      cluster?.leader === server || cluster?.replicas?.some(({ name, current }) => name === server && current);
    const streams = await this.streams(isEventStream);
    return streams.find((stream) => !servers.every((server) => isOn(stream, server)))?.config.name;
  }

  /**
   * Takes one step towards leaving each event stream on this one of two servers alone, and resolves with those that are not there yet. Only a
   * leader has stored an event by the time that it is acknowledged.
   */
  async gatherOn(server: string): Promise<string[]> {
    const spread = (await this.streams(isEventStream)).filter(
      ({ cluster }) => cluster?.leader !== server || cluster.replicas?.length,
    );
    for (const { config, cluster } of spread) {
      if (cluster?.leader === server) await this.api.updateStream({ ...config, num_replicas: 1 });
      else if (config.num_replicas === 1) await this.api.updateStream({ ...config, num_replicas: 2 });
      else await this.api.call(`$JS.API.STREAM.LEADER.STEPDOWN.${config.name}`);
    }
    return spread.map(({ config }) => config.name);
  }

  /** They get all of the stream's events again: JetStream has no call that sets a position. */
  async restartConsumers(stream: string): Promise<void> {
    const { consumers, missing } = await this.api.call<ConsumerConfigs>(`$JS.API.CONSUMER.LIST.${stream}`);
    if (missing?.length) throw new Error(`NATS does not report the consumer ${missing.join(', ')}`);
    for (const { name, config } of consumers ?? []) {
      await this.api.call(`$JS.API.CONSUMER.DELETE.${stream}.${name}`);
      await this.api.call(`$JS.API.CONSUMER.DURABLE.CREATE.${stream}.${name}`, { stream_name: stream, config });
    }
  }

  /** Not on a `Bus`, whose messages have a header: nats-server then drops this request. */
  private async remove(peer: string): Promise<void> {
    const { system } = this;
    const connection = await dial({ ...system, connectTimeoutMs: removalTimeoutMs });
    const request = async (subject: string, data: Uint8Array) =>
      (await connection.request(subject, data, { timeout: removalTimeoutMs })).data;
    await new JetStreamApi({ request }, system.timers, system.random)
      .call('$JS.API.SERVER.REMOVE', { peer_id: peer })
      .finally(() => connection.close());
  }
}
