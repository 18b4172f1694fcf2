import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { BusUser, NatsTls } from '@orrery/bus';
import {
  type ChildProcess,
  CommandNotFoundError,
  type Disk,
  type Logger,
  type Milliseconds,
  type ProcessExit,
  type Processes,
  type Timers,
} from '@orrery/runtime';
import type { BlockFiles } from '../stream-files/block-follower.ts';
import { blockNumbers, blocksPath, live } from '../stream-files/store-paths.ts';
import { ReplicaSync } from '../stream-sync/replica-sync.ts';
import { SyncedTree } from '../stream-sync/synced-tree.driver.ts';
import { type BrokerCertificates, clientTls, serverTls, writeCertificates } from './broker-certificates.ts';
import { freeBytesIn, readFrom, readJsz } from './broker-probe.driver.ts';
import { type JetStreamReport, jetStreamReport } from './jet-stream-report.ts';
import { JetStreamStore } from './jet-stream-store.ts';
import { type BrokerMember, natsServerConfiguration } from './nats-server-configuration.ts';
import { BrokerReloadError, BrokerStartError, NatsServerMissingError, PortTakenError } from './nats-server-errors.ts';

/** Generous: a server that is killed while it recovers its streams begins again from the start. */
const START_TIMEOUT_MS = 300_000;
const RELOAD_TIMEOUT_MS = 10_000;
/** How long a server may take to stop before it is killed. */
const STOP_TIMEOUT_MS = 5_000;
/** Last lines of the server's log that go into an error. */
const LOG_LINES_MAX = 20;
/** What a server logs when it gives up a stream or JetStream until its next start. */
const STORE_FAILURE = /\[ERR\] .*?([Cc]ritical write error.*|JetStream out of .*will be DISABLED)/;

/** Of a stream. nats-server rebuilds the indexes, and an older position of a consumer only repeats events. */
const essentialFiles = /\.(blk|inf|sum)$/;

export interface NatsServerOptions {
  /** Absolute; holds the configuration and the streams. */
  readonly folder: string;
  /** The same folder. */
  readonly disk: Disk;
  /** 0: a free one, kept when the server is started again. */
  readonly port: number;
  /** Default 127.0.0.1. */
  readonly host?: string;
  readonly users: readonly BusUser[];
  /** It speaks TLS only, and lets nobody in who has no certificate of the same authority. Left out: it speaks without TLS. */
  readonly certificates?: BrokerCertificates | undefined;
  /** Left out: the server is the whole broker. */
  readonly member?: BrokerMember | undefined;
  readonly processes: Processes;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Called when the server has ended although nobody stopped it. */
  readonly onEnded?: (exit: ProcessExit) => void;
  /** Needed for `report`. A random path segment, which keeps other local users from its monitoring endpoints. */
  readonly monitoringSecret?: string;
  /** Called when `storeFailure` is set. */
  readonly onStoreFailure?: () => void;
  /** Default `nats-server`, found by PATH. */
  readonly command?: string;
}

/** A nats-server as our child process. It can be stopped and started again; its streams stay. */
export class NatsServer {
  readonly store: JetStreamStore;
  /** Known after the first start. */
  version = '';
  private child: ChildProcess | undefined;
  private portInUse: number;
  /** As the running server has read it: a reload takes no other. */
  private portAtStart = 0;
  private monitoringPort: number | undefined;
  private failedWrite: string | undefined;
  private storeBytesMax: number | undefined;
  private readonly lastLines: string[] = [];
  private readonly streamSyncs = new Map<string, ReplicaSync>();
  private certificates: BrokerCertificates | undefined;
  private users: readonly BusUser[];
  private member: BrokerMember | undefined;
  /** By `isolate`. */
  isIsolated = false;
  /** Called with the outcome of a reload, which is a problem or none. */
  private reloaded: ((problem?: string) => void) | undefined;

  constructor(private readonly options: NatsServerOptions) {
    this.store = new JetStreamStore(options.disk);
    this.portInUse = options.port;
    this.certificates = options.certificates;
    this.users = options.users;
    this.member = options.member;
  }

  /** The port, known after the first start. */
  get port(): number {
    return this.portInUse;
  }

  /** `host:port`, for clients. */
  get address(): string {
    return `${this.options.host ?? '127.0.0.1'}:${this.portInUse}`;
  }

  /** With this its clients speak TLS; `undefined` where it speaks without. */
  get clientTls(): NatsTls | undefined {
    return this.certificates && clientTls(this.options.folder);
  }

  get isClustered(): boolean {
    return this.member !== undefined;
  }

  get processId(): number | undefined {
    return this.child?.pid;
  }

  /** The base of its monitoring endpoints, which must not be logged; `undefined` while it does not run, and without `monitoringSecret`. */
  get monitoringUrl(): string | undefined {
    const port = this.child && this.monitoringPort;
    return port === undefined ? undefined : `http://127.0.0.1:${port}/${this.options.monitoringSecret}`;
  }

  /** A write error of the running server, from which only a restart recovers. */
  get storeFailure(): string | undefined {
    return this.failedWrite;
  }

  /** `undefined` where the server does not respond in time. */
  async report(timeoutMs: Milliseconds): Promise<JetStreamReport | undefined> {
    const url = this.monitoringUrl;
    const hasEvents = await this.hasEventStreams();
    const jsz = url === undefined ? undefined : await readJsz(url, hasEvents, timeoutMs);
    return jsz && jetStreamReport(jsz, this.options.member?.name);
  }

  /** On the disk of its streams; `undefined` before the first start. */
  freeBytes(): Promise<number | undefined> {
    return freeBytesIn(`${this.options.folder}/jetstream`);
  }

  blockFiles(stream: string): BlockFiles {
    const { disk, folder } = this.options;
    const path = blocksPath(stream);
    return {
      numbers: async () => blockNumbers(await disk.list(path)),
      read: (block, offset) => readFrom(`${folder}/${path}/${block}.blk`, offset),
    };
  }

  /** It syncs each write before it acknowledges it. */
  get syncsWrites(): boolean {
    return this.member?.ofHost !== undefined;
  }

  /** Resolves with the sequence up to which its copy of that stream survives a power failure. */
  syncStream(stream: string): Promise<number> {
    const replica = this.streamSyncs.getOrInsertComputed(stream, () => {
      const files = new SyncedTree(this.options.folder, dirname(blocksPath(stream)), essentialFiles);
      return new ReplicaSync(this.blockFiles(stream), () => files.sync());
    });
    return replica.sync();
  }

  /** After a stop: resolves when all its data survives a power failure. */
  syncStore(): Promise<void> {
    return new SyncedTree(this.options.folder, live).sync();
  }

  async hasEventStreams(): Promise<boolean> {
    return (await this.store.eventStreams()).length > 0;
  }

  /** Removes the streams of a server that does not run. A single server keeps those of users' events; a member gets them from the others. */
  async discardStreams(): Promise<void> {
    const keepsEvents = !this.options.member && (await this.hasEventStreams());
    await (keepsEvents ? this.store.discardRegistryLog() : this.store.discardAll());
  }

  /**
   * Resolves when clients can connect. `storeBytesMax` as in `natsServerConfiguration`. Throws `NatsServerMissingError`, `PortTakenError` or
   * `BrokerStartError`.
   */
  async start({ storeBytesMax }: { readonly storeBytesMax?: number } = {}): Promise<void> {
    if (this.child) return;
    this.storeBytesMax = storeBytesMax;
    this.portAtStart = this.portInUse;
    await this.writeConfiguration(this.portAtStart);
    await new Promise<void>((resolve, reject) => {
      const timer = this.options.timers.after(START_TIMEOUT_MS, () => {
        this.child?.kill('SIGKILL');
        reject(new BrokerStartError(`nats-server was not ready within ${START_TIMEOUT_MS} ms`, this.lastLines));
      });
      const settle = (outcome: () => void): void => {
        timer.cancel();
        outcome();
      };
      this.launch(() => settle(resolve)).catch((error: unknown) => settle(() => reject(error)));
    });
  }

  /** Ends the server in order; twice is fine. */
  async stop(): Promise<void> {
    await this.end('SIGTERM');
  }

  /** Ends the server at once, as a crash does. */
  async kill(): Promise<void> {
    await this.end('SIGKILL');
  }

  /**
   * Has server and clients use these certificates for new connections; open ones stay. Throws `BrokerReloadError`, and then goes on with what it has. Not for
   * a server that speaks without TLS.
   */
  async renewCertificates(certificates: BrokerCertificates): Promise<void> {
    const { child, certificates: before } = this;
    if (isDeepStrictEqual(certificates, before)) return;
    this.certificates = certificates;
    if (!child) return;
    try {
      await writeCertificates(this.options.disk, certificates);
      await this.reload(child);
    } catch (error) {
      this.certificates = before;
      throw error;
    }
  }

  /** Has the server let in these users with these rights, and no others; their connections stay. Throws `BrokerReloadError`. */
  async replaceUsers(users: readonly BusUser[]): Promise<void> {
    this.users = users;
    const { child } = this;
    if (!child) return;
    await this.writeConfiguration(this.portAtStart);
    await this.reload(child);
  }

  /**
   * Closes the routes to the other servers and rejects new ones, or allows them again; its clients stay. Lasts across restarts. Throws
   * `BrokerReloadError`.
   */
  async isolate(isIsolated: boolean): Promise<void> {
    this.isIsolated = isIsolated;
    await this.replaceUsers(this.users);
  }

  /** For one of several servers, when others come or go. Throws `BrokerReloadError`. */
  async replaceRoutes(routes: readonly string[]): Promise<void> {
    this.member &&= { ...this.member, routes };
    await this.replaceUsers(this.users);
  }

  /** Nothing happens where it does not run. */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.child?.kill(signal);
  }

  private async reload(child: ChildProcess): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.reloaded = (problem) => (problem === undefined ? resolve() : reject(new BrokerReloadError(problem)));
    const timer = this.options.timers.after(RELOAD_TIMEOUT_MS, () => this.reloaded?.('it does not answer'));
    child.kill('SIGHUP');
    try {
      // One that has ended reads the new ones when it starts again.
      await Promise.race([promise, child.exited]);
    } finally {
      timer.cancel();
      this.reloaded = undefined;
    }
  }

  private async writeConfiguration(port: number): Promise<void> {
    const { disk, folder, host, monitoringSecret } = this.options;
    const storeFolder = `${folder}/jetstream`;
    if (this.certificates) await writeCertificates(disk, this.certificates);
    const tls = this.certificates && serverTls(folder);
    const { users, storeBytesMax, member } = this;
    const text = natsServerConfiguration({
      port,
      host,
      storeFolder,
      storeBytesMax,
      users,
      tls,
      member: member && this.isIsolated ? { ...member, password: `${member.password}-${member.name}` } : member,
      monitoringSecret,
    });
    await disk.writeFile('nats-server.conf', Buffer.from(text));
  }

  /** Rejects when the server ends before it was ready; later ends are only logged. */
  private async launch(ready: () => void): Promise<void> {
    const { processes, folder, command = 'nats-server' } = this.options;
    this.lastLines.length = 0;
    this.monitoringPort = undefined;
    this.failedWrite = undefined;
    let child: ChildProcess;
    try {
      child = await processes.spawn(command, ['-c', `${folder}/nats-server.conf`], {
        // It may write the files of a consumer that has just stopped into its working directory.
        cwd: folder,
        stderr: (line) => this.readLine(line, ready),
      });
    } catch (error) {
      throw error instanceof CommandNotFoundError ? new NatsServerMissingError(command, { cause: error }) : error;
    }
    this.child = child;
    const exit = await child.exited;
    if (this.child === child) {
      this.child = undefined;
      this.options.logger.error('nats-server ended', { exit, lastLines: this.lastLines });
      this.options.onEnded?.(exit);
    }
    const isPortTaken = this.lastLines.some((line) => line.includes('address already in use'));
    throw isPortTaken
      ? new PortTakenError(this.address)
      : new BrokerStartError('nats-server ended while it started', this.lastLines);
  }

  private readLine(line: string, ready: () => void): void {
    if (this.lastLines.length >= LOG_LINES_MAX) this.lastLines.shift();
    this.lastLines.push(line);
    this.version = /\[INF\] +Version: +(\S+)$/.exec(line)?.[1] ?? this.version;
    const [, port] = /Listening for client connections on .*:(\d+)$/.exec(line) ?? [];
    if (port !== undefined) this.portInUse = Number(port);
    const [, monitoringPort] = /Starting http monitor on .*:(\d+)$/.exec(line) ?? [];
    if (monitoringPort !== undefined) this.monitoringPort = Number(monitoringPort);
    if (this.failedWrite === undefined) {
      this.failedWrite = STORE_FAILURE.exec(line)?.[1];
      if (this.failedWrite !== undefined) this.options.onStoreFailure?.();
    }
    if (line.includes('Server is ready')) ready();
    if (line.includes('Reloaded server configuration')) this.reloaded?.();
    const [, problem] = /Failed to reload server configuration: (.*)$/.exec(line) ?? [];
    if (problem !== undefined) this.reloaded?.(problem);
    // Such as clients that it refuses, and why.
    // A server that is away is tried every second, which is told once.
    const isRepeated = /connect to route \(attempt (?!1\))/.test(line);
    if (line.includes('[ERR]') && !isRepeated) this.options.logger.warn('nats-server reports an error', { line });
  }

  private async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const { child } = this;
    if (child === undefined) return;
    this.child = undefined;
    child.kill(signal);
    const timer = this.options.timers.after(STOP_TIMEOUT_MS, () => child.kill('SIGKILL'));
    await child.exited;
    timer.cancel();
  }
}
