import { isEventStream, NatsBus, type NatsBusOptions, streamKeyOf } from '@orrery/bus';
import { type Disk, errorMessage, type Milliseconds } from '@orrery/runtime';
import type { DataCopy } from '@orrery/service';
import { PeerAdmin } from '../peers/peer-admin.ts';
import { blocksPath } from '../stream-files/store-paths.ts';
import type { BrokerUnit } from './broker-unit.ts';

/** With fewer, the others are no quorum. */
const replicasMin = 3;
/** A replica of a busy stream is not current at every moment. */
const attemptsMax = 5;
const pollInterval: Milliseconds = 200;

/** A NATS server's streams, for the fault `disk-corrupt`. */
export class BrokerCopy implements DataCopy {
  /** Of the streams that the server had when it was stopped. */
  private streams: readonly string[] = [];

  /** `disk`: the server's directory. `access` may read all streams. */
  constructor(
    private readonly unit: BrokerUnit,
    readonly disk: Disk,
    private readonly access: () => NatsBusOptions,
  ) {}

  async obstacle(): Promise<string | undefined> {
    const { report } = (await this.unit.observe()) ?? {};
    if (report === undefined) return 'this server is not running';
    const { metaSize = 1, replicas } = report;
    if (metaSize < replicasMin)
      return `NATS has ${metaSize === 1 ? 'only one server' : `${metaSize} servers`}, and a repair needs ${replicasMin}, as with --topology ha`;
    this.streams = replicas.map(({ stream }) => stream);
    return this.replicationProblem().catch((error: unknown) => `the streams cannot be read: ${errorMessage(error)}`);
  }

  stop(): Promise<void> {
    return this.unit.stop();
  }

  async start(): Promise<void> {
    // A start may have to wait for the other servers. The unit logs a failure, and tries again.
    void this.unit.start().catch(() => undefined);
  }

  /** Those of users' events. Where none is stored, those of the registry log. */
  async files(): Promise<string[]> {
    const events = await this.blocksOf(await this.unit.server.store.eventStreams());
    return events.length > 0 ? events : this.blocksOf(this.streams);
  }

  private async blocksOf(streams: readonly string[]): Promise<string[]> {
    const paths: string[] = [];
    for (const directory of streams.map(blocksPath)) {
      for (const name of (await this.disk.list(directory)).filter((one) => one.endsWith('.blk'))) {
        const bytes = await this.disk.readFile(`${directory}/${name}`);
        if (bytes?.length) paths.push(`${directory}/${name}`);
      }
    }
    return paths;
  }

  private async replicationProblem(): Promise<string | undefined> {
    const access = this.access();
    const bus = await NatsBus.connect(access);
    try {
      const admin = new PeerAdmin(bus, access);
      // Also those that this server lacks.
      let isOpen = isEventStream;
      for (let attempt = 1; ; attempt++) {
        const streams = await admin.streams(isOpen);
        const sparse = streams.find(({ cluster }) => 1 + (cluster?.replicas?.length ?? 0) < replicasMin);
        if (sparse)
          return `the event stream ${streamKeyOf(sparse.config.name).name} has fewer than ${replicasMin} replicas`;
        const open = streams
          .filter(({ cluster }) => !cluster?.leader || cluster.replicas?.some(({ current }) => !current))
          .map(({ config }) => config.name);
        if (open[0] === undefined) return undefined;
        if (attempt === attemptsMax) return `a replica of the event stream ${streamKeyOf(open[0]).name} is behind`;
        isOpen = (name) => open.includes(name);
        await access.timers.sleep(pollInterval);
      }
    } finally {
      await bus.close();
    }
  }
}
