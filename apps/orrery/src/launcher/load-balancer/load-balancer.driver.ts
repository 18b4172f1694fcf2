import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { PortTakenError } from '@orrery/bus';
import { CannotKillError, type Unit, type UnitStatus } from '@orrery/cluster/basics';
import type { Milliseconds, Timer } from '@orrery/runtime';
import { ORRERY_VERSION } from '@orrery/service';
import { Backend, type BackendOptions } from './backend.driver.ts';

const checkInterval: Milliseconds = 500;
/** After so many checks an unready server loses its connections. More than one: after an election in storage the servers get ready one by one. */
const passedOverMax = 4;
/** How long a server may take to begin the TLS handshake while there is another one to try. */
const handshakeMax: Milliseconds = 2_000;
/** A TLS client says less before it waits for the server. */
const helloBytesMax = 64 * 1024;

export interface LoadBalancerOptions extends BackendOptions {
  /** Where clients connect, on the port that the API servers have too. */
  readonly addresses: readonly string[];
  /** Addresses of the API servers. */
  readonly backends: readonly string[];
  readonly processId: number;
}

/** Passes TCP connections on to the ready API server that has the fewest. TLS ends at the API servers, which so see their clients' certificates. */
export class LoadBalancer implements Unit {
  readonly service = 'load-balancer';
  readonly instance = 'load-balancer';
  private readonly backends: readonly Backend[];
  private servers: Server[] = [];
  private checks: Timer | undefined;
  private starts = 0;

  constructor(private readonly options: LoadBalancerOptions) {
    this.backends = options.backends.map((address) => new Backend(address, options));
  }

  /** Throws `PortTakenError`. */
  async start(): Promise<void> {
    if (this.checks) return;
    const { addresses, backends, port, timers, logger } = this.options;
    this.starts++;
    this.checks = timers.every(checkInterval, () => this.check());
    for (const address of addresses) {
      const server = createServer({ noDelay: true }, (client) => this.accept(client));
      this.servers.push(server);
      await once(server.listen(port, address), 'listening').catch(async (error: NodeJS.ErrnoException) => {
        await this.stop();
        throw error.code === 'EADDRINUSE' ? new PortTakenError(`${address}:${port}`) : error;
      });
    }
    logger.info('load balancer started', { addresses, port, backends });
  }

  async stop(): Promise<void> {
    this.checks?.cancel();
    this.checks = undefined;
    for (const server of this.servers.splice(0)) server.close();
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

  /** Clients of a server that stays unready reconnect to a ready one: their watches would get no events. */
  private check(): void {
    const isOneReady = this.backends.some(({ isReady }) => isReady);
    for (const backend of this.backends) {
      backend.passedOver = isOneReady && !backend.isReady ? backend.passedOver + 1 : 0;
      if (backend.passedOver > passedOverMax) backend.cutOff();
      backend.check();
    }
  }

  private accept(client: Socket): void {
    // An error closes the socket, and `close` ends the other side.
    client.on('error', () => undefined);
    // Where none is known to be ready the others are tried: they can tell a client what is wrong.
    const rank = ({ isAlive, isReady }: Backend): number => (isAlive ? (isReady ? 0 : 1) : 2);
    const candidates = this.backends.toSorted((a, b) => rank(a) - rank(b) || a.clients.size - b.clients.size);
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
    const upstream = connect({ host: backend.address, port: this.options.port, noDelay: true });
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
    const timer = this.options.timers.after(handshakeMax, () => others.length > 0 && upstream.destroy());
    for (const chunk of hello) upstream.write(chunk);
    backend.clients.add(client.on('data', keep).once('close', release));
    upstream.on('error', () => undefined).once('close', tryNext);
    upstream.once('data', (chunk) => {
      timer.cancel();
      upstream.off('close', tryNext).once('error', () => client.destroy());
      client.off('data', keep).write(chunk);
      client.pipe(upstream).pipe(client);
    });
  }
}

const stopped = { state: 'stopped', processId: 0 } as const;
