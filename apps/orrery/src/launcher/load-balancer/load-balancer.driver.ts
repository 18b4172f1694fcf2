import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { CannotKillError, type Unit, type UnitStatus } from '@orrery/cluster/basics';
import { PortTakenError } from '@orrery/nats-server';
import { joinLingering, type Milliseconds, type Timer } from '@orrery/runtime';
import { ORRERY_VERSION } from '@orrery/service';
import { Backend, type BackendAddress, type BackendOptions } from './backend.driver.ts';
import { ClusterChoice } from './cluster-choice.ts';

const checkInterval: Milliseconds = 500;
/** Longer, because every worker checks every server. */
const remoteCheckInterval: Milliseconds = 1_000;
/** Finds a single dead connection, such as one that a NAT has dropped. */
const keepAliveAfter: Milliseconds = 5_000;
/** After so long an unready or silent server loses its connections. Not at once: after an election in storage the servers get ready one by one. */
const passedOverMax: Milliseconds = 2_000;
/** How long a server may take to begin the TLS handshake while there is another one to try. */
const handshakeMax: Milliseconds = 2_000;
/** A dead host never says to which cluster it belongs. */
const identificationMax: Milliseconds = 1_000;
/** That of a dead server. */
const rankMax = 5;
/** A TLS client says less before it waits for the server. */
const helloBytesMax = 64 * 1024;

export interface LoadBalancerOptions extends BackendOptions {
  /** Where clients connect. */
  readonly addresses: readonly string[];
  /** 0 takes a free one. */
  readonly port: number;
  /** Addresses of API servers that have the same port. */
  readonly backends: readonly string[];
  readonly processId: number;
}

/** Passes TCP connections on to the ready API server that has the fewest. TLS ends at the API servers, which so see their clients' certificates. */
export class LoadBalancer implements Unit {
  readonly service = 'load-balancer';
  readonly instance = 'load-balancer';
  private readonly choice = new ClusterChoice();
  private backends: readonly Backend[];
  private fallback: Backend | undefined;
  private servers: Server[] = [];
  private checks: Timer | undefined;
  private starts = 0;

  constructor(private readonly options: LoadBalancerOptions) {
    this.backends = options.backends.map((host) => new Backend({ host, port: options.port }, options));
  }

  /** Where it listens, once it has started. */
  get port(): number {
    return (this.servers[0]?.address() as AddressInfo | undefined)?.port ?? this.options.port;
  }

  /** Servers that stay keep their connections. Unless `fallback` is listed, it has clients only while no other server is ready. */
  setBackends(listed: readonly BackendAddress[], fallback: BackendAddress): void {
    const former = this.backends;
    const isListed = listed.some((address) => isDeepStrictEqual(address, fallback));
    this.backends = (isListed ? listed : [...listed, fallback]).map(
      (wanted) => former.find(({ address }) => isDeepStrictEqual(address, wanted)) ?? new Backend(wanted, this.options),
    );
    this.fallback = isListed ? undefined : this.backends.at(-1);
    for (const backend of former) if (!this.backends.includes(backend)) backend.cutOff();
  }

  /** The cluster to which the listed servers belong. Those of another get no clients while it works. */
  setCluster(clusterId: string | undefined): void {
    if (clusterId === this.choice.home) return;
    this.choice.home = clusterId;
    for (const backend of this.backends) backend.forgetCluster();
  }

  /** Before the first clients: one that has seen a restored cluster's revisions would wait for them in the original. */
  async identifyServers(): Promise<void> {
    if (this.backends.length === 1) return;
    const identified = Promise.all(this.backends.map((backend) => backend.identify()));
    await Promise.race([identified, this.options.timers.sleep(identificationMax)]);
  }

  /** Throws `PortTakenError`. */
  async start(): Promise<void> {
    if (this.checks) return;
    const { addresses, port, timers, logger, isRemote } = this.options;
    this.starts++;
    const interval = isRemote ? remoteCheckInterval : checkInterval;
    this.checks = timers.every(interval, () => this.check(interval));
    if (isRemote) this.check(0);
    for (const address of addresses) {
      const server = createServer({ noDelay: true }, (client) => this.accept(client));
      this.servers.push(server);
      await once(server.listen(port, address), 'listening').catch(async (error: NodeJS.ErrnoException) => {
        await this.stop();
        throw error.code === 'EADDRINUSE' ? new PortTakenError(`${address}:${port}`) : error;
      });
    }
    const backends = this.backends.map(({ address }) => address.host);
    logger.info('load balancer started', { addresses, port: this.port, backends });
  }

  async stop(): Promise<void> {
    this.checks?.cancel();
    this.checks = undefined;
    for (const server of this.servers.splice(0)) server.close();
    this.closeConnections();
  }

  closeConnections(): void {
    for (const backend of this.backends) backend.cutOff();
  }

  async kill(): Promise<void> {
    throw new CannotKillError(this.instance, 'stop and start it instead');
  }

  async status(): Promise<UnitStatus> {
    const { service, instance, checks } = this;
    const healthy = checks !== undefined && this.backends.some(({ isReady }) => isReady);
    const process = checks ? { state: 'running' as const, processId: this.options.processId } : stopped;
    const message = healthy || !checks ? '' : 'no API server is ready';
    return {
      service,
      instance,
      ...process,
      healthy,
      message,
      version: ORRERY_VERSION,
      restarts: Math.max(0, this.starts - 1),
    };
  }

  /** Clients of a server that stays unready or silent reconnect to a healthy one: their watches would get no events. Where all are slow, all stay. */
  private check(elapsed: Milliseconds): void {
    for (const backend of this.backends) {
      backend.checkLiveness(elapsed);
      if (this.backends.length === 1) continue;
      backend.checkReadiness();
      if (backend.isAlive) void backend.identify();
    }
    this.choice.update(this.backends, elapsed);
    const healthy = this.usable.filter(({ isReady, isSlow }) => isReady && !isSlow);
    const best = Math.min(...healthy.map((backend) => this.rank(backend)));
    for (const backend of this.backends) {
      const isOnlySlow = backend.isReady && backend.isSlow && !backend.isSilent;
      backend.passedOver = this.rank(backend) > best && !isOnlySlow ? backend.passedOver + elapsed : 0;
      if (backend.passedOver > passedOverMax || this.choice.excludes(backend)) backend.cutOff();
    }
  }

  private get usable(): Backend[] {
    return this.backends.filter((backend) => !this.choice.excludes(backend));
  }

  /** Lowest first. Where none is known to be ready the others are tried: they can tell a client what is wrong. */
  private rank(backend: Backend): number {
    if (!backend.isAlive) return rankMax;
    if (!backend.isReady) return backend.isSlow ? 4 : 3;
    if (backend.isSlow) return 2;
    return backend === this.fallback ? 1 : 0;
  }

  private accept(client: Socket): void {
    // An error closes the socket, and `close` ends the other side.
    client.on('error', () => undefined);
    this.choice.update(this.backends, 0);
    // A server that has just come back may be of another cluster, so it comes after all others that are alive.
    const rank = (backend: Backend) => this.rank(backend) + (backend.clusterId === undefined ? rankMax : 0);
    const candidates = this.usable.toSorted((a, b) => rank(a) - rank(b) || a.clients.size - b.clients.size);
    this.pass(client, candidates, []);
  }

  /**
   * A server that has died since its last check costs the client nothing. Until the server's first byte the client has only said `hello`, the beginning of
   * the TLS handshake, which can be said again to the next server.
   */
  private pass(client: Socket, [backend, ...others]: readonly Backend[], hello: Buffer[]): void {
    if (backend === undefined || client.destroyed) {
      client.destroy();
      return;
    }
    const upstream = connect({
      ...backend.address,
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: keepAliveAfter,
    });
    const keep = (chunk: Buffer): void => {
      hello.push(chunk);
      upstream.write(chunk);
      if (client.bytesRead > helloBytesMax) client.destroy();
    };
    const release = (): void => {
      backend.clients.delete(client);
      upstream.destroy();
    };
    const tryNext = (): void => {
      timer.cancel();
      client.off('data', keep).off('close', release);
      release();
      this.pass(client, others, hello);
    };
    // A slow server is better than a dead one, and as good as another slow one.
    const hasAlternative = () => others.some(({ isAlive, isSlow }) => (isAlive && !isSlow) || !backend.isAlive);
    const timer = this.options.timers.after(handshakeMax, () => hasAlternative() && upstream.destroy());
    for (const chunk of hello) upstream.write(chunk);
    backend.clients.add(client.on('data', keep).once('close', release));
    upstream.on('error', () => undefined).once('close', tryNext);
    upstream.once('data', (chunk) => {
      timer.cancel();
      upstream.off('close', tryNext);
      client.off('data', keep).write(chunk);
      joinLingering(client, upstream);
    });
  }
}

const stopped = { state: 'stopped', processId: 0 } as const;
