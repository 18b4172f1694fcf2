import { type BusUser, isTransient } from '@orrery/bus';
import { FileDisk, type Host, type Milliseconds, type Processes } from '@orrery/runtime';
import type { JetStreamReport } from '../server/jet-stream-report.ts';
import { NatsServer } from '../server/nats-server.ts';
import type { BrokerMember } from '../server/nats-server-configuration.ts';
import type { StreamAdmin } from './stream-admin.ts';

const waitMax: Milliseconds = 60_000;
const leftOutAfter: Milliseconds = 5_000;
const pollInterval: Milliseconds = 100;
/** Only the disk limits what is restored, and not what the streams reserve. */
const storeBytesMax = 2 ** 50;

export interface PrivateServersParts {
  readonly host: Host;
  readonly processes: Processes;
  readonly signal: AbortSignal;
  /** Called with each new process, and with `undefined` when it has exited. */
  onProcess(name: string, processId: number | undefined): Promise<void>;
}

export interface ServerPlace {
  readonly folder: string;
  readonly member?: BrokerMember | undefined;
}

/** One NATS server or a cluster, with ports and a password that no service knows. */
export class PrivateServers {
  private readonly user: BusUser;
  private readonly servers: readonly NatsServer[];
  private readonly admins: StreamAdmin[] = [];
  private readonly disconnect = () => Promise.all(this.admins.splice(0).map((admin) => admin.close()));

  constructor(
    private readonly name: string,
    private readonly places: readonly ServerPlace[],
    private readonly parts: PrivateServersParts,
  ) {
    const { timers, logger, ids } = parts.host;
    const password = Buffer.from(ids.bytes(24)).toString('base64url');
    this.user = { name: 'rebuild', password, publish: ['>'], subscribe: ['>'] };
    const monitoringSecret = ids.uuid();
    const shared = { port: 0, users: [this.user], processes: parts.processes, timers, logger, monitoringSecret };
    this.servers = places.map((place) => new NatsServer({ ...shared, ...place, disk: new FileDisk(place.folder) }));
  }

  async start(): Promise<void> {
    this.parts.signal.addEventListener('abort', this.disconnect);
    for (const server of this.servers) await this.startServer(server);
    await this.until('elect a leader', ({ hasMetaLeader }) => hasMetaLeader);
    await this.untilAllAreMembers();
  }

  /** Also after a start that has failed. */
  async stop(): Promise<void> {
    this.parts.signal.removeEventListener('abort', this.disconnect);
    await this.disconnect();
    await Promise.all(this.servers.map((server) => server.stop()));
    for (const index of this.servers.keys()) await this.parts.onProcess(`${this.name}-${index + 1}`, undefined);
  }

  /** Creates the stream on all of them. Its first event gets the sequence `first`. */
  async open(stream: string, first = 1): Promise<StreamAdmin> {
    const admin = await this.connect(stream);
    // A new leader places a stream only on servers that have reported to it.
    await this.poll('create a stream', () => admin.create(this.servers.length).then(() => true, this.unlessUnplaced));
    if (first === 1) return admin;
    await admin.beginAt(first);
    await this.untilReplicated(stream, first - 1);
    // nats-server 2.9 counts from the new beginning only after a restart.
    await this.stop();
    await this.start();
    await this.untilReplicated(stream, first - 1);
    const reconnected = await this.connect(stream);
    await reconnected.state();
    return reconnected;
  }

  untilReplicated(stream: string, last: number): Promise<void> {
    return this.until(`replicate ${stream}`, ({ eventReplicas = [] }) =>
      eventReplicas.some((one) => one.stream === stream && one.lastSequence === last && one.leader !== 'none'),
    );
  }

  /** After `stop`. */
  async sync(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.syncStore()));
  }

  /** Throws where one of them could not write. */
  checkWrites(): void {
    const failure = this.servers.find(({ storeFailure }) => storeFailure)?.storeFailure;
    if (failure) throw new Error(failure);
  }

  private async startServer(server: NatsServer): Promise<void> {
    await server.start({ storeBytesMax });
    await this.parts.onProcess(`${this.name}-${this.servers.indexOf(server) + 1}`, server.processId);
  }

  /** A new cluster's leader may never add the server that came last, until that is restarted. */
  private async untilAllAreMembers(): Promise<void> {
    const { servers, places } = this;
    const { clock, logger } = this.parts.host;
    let restartAt = clock.monotonic() + leftOutAfter;
    await this.poll('form a cluster', async () => {
      const reports = await Promise.all(servers.map((server) => server.report(waitMax)));
      const leader = reports.find((report) => report?.metaFollowerNames);
      if (servers.length === 1 || (leader?.metaSize ?? 0) >= servers.length) return true;
      const followers = leader?.metaFollowerNames;
      const leftOut = servers.find(
        (_, index) => !reports[index]?.metaFollowerNames && !followers?.includes(places[index]?.member?.name ?? ''),
      );
      if (!followers || !leftOut || clock.monotonic() < restartAt) return false;
      logger.info("restarting a NATS server that JetStream's leader has not added");
      await leftOut.stop();
      await this.startServer(leftOut);
      restartAt = clock.monotonic() + leftOutAfter;
      return false;
    });
  }

  private async connect(stream: string): Promise<StreamAdmin> {
    // Loaded here, so that a cluster in memory does not pay for the client library.
    const { StreamAdmin } = await import('./stream-admin.ts');
    const { name: user, password } = this.user;
    const servers = this.servers.slice(0, 1).map(({ address }) => address);
    const admin = await StreamAdmin.connect({ ...this.parts.host, servers, user, password }, stream);
    this.admins.push(admin);
    return admin;
  }

  /** Waits until the condition holds on each of them. */
  private until(what: string, condition: (report: JetStreamReport) => boolean): Promise<void> {
    return this.poll(what, async () => {
      const reports = await Promise.all(this.servers.map((server) => server.report(waitMax)));
      return reports.every((report) => report && condition(report));
    });
  }

  private readonly unlessUnplaced = (error: unknown): boolean => {
    if (this.servers.length > 1 && isTransient(error)) return false;
    throw error;
  };

  private async poll(what: string, isDone: () => Promise<boolean>): Promise<void> {
    const { clock, timers } = this.parts.host;
    for (const deadline = clock.monotonic() + waitMax; clock.monotonic() < deadline; await timers.sleep(pollInterval)) {
      this.parts.signal.throwIfAborted();
      this.checkWrites();
      if (await isDone()) return;
    }
    throw new Error(`the NATS servers did not ${what} within ${waitMax} ms`);
  }
}
