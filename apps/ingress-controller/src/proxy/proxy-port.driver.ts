import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import type { Host, Milliseconds } from '@orrery/runtime';
import { goHttp2Options, UpgradeAwareMessage, withAllHeaders } from '@orrery/runtime/http';
import { modernCiphers, onFreePort, type PortRange } from '@orrery/service';
import { secureContextOf } from '../references/certificates.driver.ts';
import type { EndpointPools } from '../references/endpoint-pools.ts';
import { type Arrival, decide } from '../routing/decide.ts';
import { requestHead } from '../routing/request-head.ts';
import type { Listener } from '../routing/route.ts';
import { RouteTable } from '../routing/route-table.ts';
import { type BackendConnections, headerBytesMax } from './backend-connections.driver.ts';
import { answer, closeAfterWrites, Exchange, type Request, type Response } from './exchange.driver.ts';
import { restored, serveNormalized } from './lenient-requests.driver.ts';
import type { Outliers } from './outliers.ts';
import { PrivateConnections } from './private-connections.driver.ts';
import { clientClosed, type ProxyMetrics } from './proxy-metrics.ts';

/** What all ports share. */
export interface ProxyContext {
  readonly host: Host;
  readonly pools: Pick<EndpointPools, 'of'>;
  readonly connections: BackendConnections;
  readonly metrics: ProxyMetrics;
  /** With `ejectsEndpoints`. */
  readonly outliers?: Outliers;
}

/** Of one port; further ones are closed at once. */
const connectionsMax = 10_000;
/** Of one HTTP/2 connection; its client holds further requests back. */
const streamsMax = 256;
/** A client's connection without a request is closed after this time. */
const idleTime: Milliseconds = 75_000;
/** How long an unwanted upload is still read, so that no reset drops the response before the client has it. */
const lingerTime: Milliseconds = 5_000;
const http2Preface = 'PRI ';
/** An upload may take any time, its headers may not. */
const limits = {
  maxHeaderSize: headerBytesMax,
  requestTimeout: 0,
  headersTimeout: 60_000,
  keepAliveTimeout: idleTime,
  keepAlive: true,
  keepAliveInitialDelay: idleTime,
};

/** One listening port, for HTTP/1.1 and HTTP/2. Its routes and certificates change under open connections. */
export class ProxyPort {
  private table = new RouteTable([]);
  private readonly server: http.Server | https.Server;
  private readonly http2Server = http2.createServer({
    settings: { maxConcurrentStreams: streamsMax },
    ...goHttp2Options,
  });
  private readonly sockets = new Set<Socket>();
  private readonly privateConnections: PrivateConnections;

  constructor(
    private readonly place: Omit<Arrival, 'client'>,
    private readonly context: ProxyContext,
  ) {
    this.privateConnections = new PrivateConnections(context.host.timers);
    const options = { ...limits, IncomingMessage: UpgradeAwareMessage };
    this.server = place.scheme === 'https' ? this.secureServer(options) : this.plainServer(options);
    this.server.maxConnections = connectionsMax;
    withAllHeaders(this.server);
    this.server.on('error', (error) => {
      if (this.server.listening) context.host.logger.warn('a port of the proxy has failed', { error });
    });
    this.server.on('connection', (socket: Socket) => {
      this.sockets.add(socket);
      context.metrics.connections.add();
      socket
        .on('error', () => socket.destroy())
        .on('close', () => {
          this.sockets.delete(socket);
          context.metrics.connections.add(-1);
        });
    });
    this.server.on('request', (request, response) => this.serve(restored(request), response));
    this.server.on('checkContinue', (request, response) => {
      this.lingerAtClose(request.socket);
      this.serve(restored(request), response, undefined, true);
    });
    this.server.on('upgrade', (request, socket, rest) => this.upgrade(restored(request), socket, rest));
    this.http2Server.on('request', (request, response) => this.serve(request, response));
    this.http2Server.on('checkContinue', (request, response) => this.serve(request, response, undefined, true));
    this.http2Server.on('session', (session) => session.setTimeout(idleTime, () => session.close()));
  }

  /** The port on the machine, after `listen`. */
  get boundPort(): number {
    return (this.server.address() as AddressInfo).port;
  }

  /** A port outside `range` works wherever no firewall blocks it, while a failure would hold up the routes of all other listeners. */
  async listen(address: string, range?: PortRange): Promise<void> {
    const listenOn = (port: number) => once(this.server.listen(port, address), 'listening');
    await onFreePort(range, listenOn).catch((error: unknown) => {
      if (!range) throw error;
      this.context.host.logger.warn('a listener takes an ephemeral port', { error });
      return listenOn(0);
    });
  }

  route(listeners: readonly Listener[]): void {
    const before = this.table.certificateOf('');
    this.table = new RouteTable(listeners);
    const nameless = this.table.certificateOf('');
    if (nameless !== before && this.server instanceof https.Server)
      this.server.setSecureContext({ ...nameless, ciphers: modernCiphers });
  }

  close(): void {
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private secureServer(options: http.ServerOptions): https.Server {
    const server = https.createServer({
      ...options,
      ciphers: modernCiphers,
      ALPNProtocols: ['h2', 'http/1.1'],
      SNICallback: (name, done) => {
        const certificate = this.table.certificateOf(name);
        done(null, certificate && secureContextOf(certificate));
      },
    });
    const handOver = this.divert(server, 'secureConnection');
    return server.on('secureConnection', (socket: TLSSocket) => handOver(socket, socket.alpnProtocol === 'h2'));
  }

  /** Without TLS, only a connection's first bytes tell its protocol. */
  private plainServer(options: http.ServerOptions): http.Server {
    const server = http.createServer(options);
    const handOver = this.divert(server, 'connection');
    return server.on('connection', (socket) => {
      const close = () => socket.destroy();
      const look = () => {
        const start = socket.read(http2Preface.length) as Buffer | null;
        if (start === null) return;
        socket.setTimeout(0).off('timeout', close).off('end', close).off('readable', look).unshift(start);
        handOver(socket, start.toString('latin1') === http2Preface);
      };
      socket.setTimeout(limits.headersTimeout).on('timeout', close).on('end', close).on('readable', look);
    });
  }

  /** Takes new connections away from the HTTP/1.1 server. The returned function gives one back, or to the HTTP/2 server. */
  private divert(server: http.Server, event: string): (socket: Socket, isHttp2: boolean) => void {
    const listeners = server.listeners(event);
    server.removeAllListeners(event);
    return (socket, isHttp2) => {
      if (isHttp2) this.http2Server.emit('connection', Object.assign(socket, { allowHalfOpen: false }));
      else
        serveNormalized(socket, () => {
          for (const listener of listeners) listener.call(server, socket);
        });
    };
  }

  /** Node hands over the bare socket. Unless the endpoint agrees to the upgrade, the client gets one usual answer on it. */
  private upgrade(request: http.IncomingMessage, socket: Duplex, rest: Buffer): void {
    socket.on('error', () => socket.destroy()).unshift(rest);
    const response = new http.ServerResponse(request);
    response.shouldKeepAlive = false;
    response.on('finish', () => closeAfterWrites(socket));
    request.socket.on('drain', () => response.emit('drain'));
    try {
      response.assignSocket(request.socket);
    } catch (error) {
      // The answer to an earlier, pipelined request still has the socket.
      socket.destroy(error as Error);
      return;
    }
    this.serve(request, response, socket);
  }

  /** Node closes the connection after a response without `100 Continue`, though the client may be sending its body without waiting. */
  private lingerAtClose(socket: Socket): void {
    socket.destroySoon = () =>
      socket.end(() => {
        const timer = this.context.host.timers.after(lingerTime, () => socket.destroy());
        socket.once('close', () => timer.cancel());
      });
  }

  private serve(request: Request, response: Response, upgrading?: Duplex, expectsContinue = false): void {
    const { host, pools, connections, metrics, outliers } = this.context;
    const head = requestHead(request.method ?? 'GET', request.url ?? '', request.headers, request.rawHeaders);
    const arrival = { scheme: this.place.scheme, port: this.place.port, client: request.socket.remoteAddress ?? '' };
    const decision = head
      ? decide(head, this.table.routeOf(head), arrival, host.random.next())
      : { status: 400, text: 'the host or the path is malformed' };
    const ended = metrics.begin('status' in decision ? undefined : decision.service);
    response.on('close', () => ended(statusSent(response)));
    if ('status' in decision) {
      answer(response, decision);
      return;
    }
    const pool = pools.of(decision.service);
    const connection = ('stream' in request && request.stream.session) || request.socket;
    const own = this.privateConnections.of(connection, decision.headers, pool);
    const client = { request, response, upgrading, expectsContinue };
    new Exchange(client, decision, own?.connections ?? connections, host, outliers).start(pool, own?.turn);
  }
}

/** A response without a body is written to the HTTP/2 stream itself. */
function statusSent(response: Response): number {
  if ('stream' in response) return Number(response.stream.sentHeaders?.[':status'] ?? clientClosed);
  return response.headersSent || response.statusCode === 101 ? response.statusCode : clientClosed;
}
