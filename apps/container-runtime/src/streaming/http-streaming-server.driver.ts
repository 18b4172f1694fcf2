import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { type Host, invariant, lingerMax, type Timer } from '@orrery/runtime';
import { proxiedHeaderBytesMax, UpgradeAwareMessage } from '@orrery/runtime/http';
import { type WebSocket, WebSocketServer } from 'ws';
import type { RuntimeDriver } from '../cri-service/runtime-driver.ts';
import type { StreamingRequest, StreamingSessions } from '../cri-service/streaming-sessions.ts';
import { SpdyConnection } from './spdy/spdy-connection.driver.ts';
import { serveCommand, servePortForward } from './spdy/spdy-sessions.ts';
import { spokenOverSpdy, tunnelProtocol, webSocketProtocol } from './stream-protocols.ts';
import { serveCommandOverWebSocket, servePortForwardOverWebSocket, tunnel } from './websocket-sessions.driver.ts';

/** A URL is good for that long, as containerd's. */
const tokenLifetimeMs = 60_000;
const tokensMax = 1000;

/** Bytes of one WebSocket message: upstream's limit. */
const messageBytesMax = 32 * 1024 * 1024;
const webSocketOptions = { noServer: true, maxPayload: messageBytesMax, closeTimeout: lingerMax };

/** Interactive connections over HTTP: WebSocket and SPDY/3.1, in each version that clients of any age speak. */
export class HttpStreamingServer implements StreamingSessions {
  private readonly tokens = new Map<string, { request: StreamingRequest; timer: Timer }>();
  private readonly sockets = new Set<Duplex>();
  private server: Server | undefined;
  private readonly tunnels = new WeakSet<IncomingMessage>();
  private readonly webSockets = new WebSocketServer(webSocketOptions).on('headers', (headers, request) => {
    if (this.tunnels.has(request)) headers.push(`Sec-WebSocket-Protocol: ${tunnelProtocol}`);
  });

  constructor(
    private readonly config: { readonly bindAddress: string; readonly port: number },
    private readonly driver: RuntimeDriver,
    private readonly host: Host,
  ) {}

  async start(): Promise<void> {
    const options = { IncomingMessage: UpgradeAwareMessage, maxHeaderSize: proxiedHeaderBytesMax };
    const server = createServer(options, (_request, response) =>
      response.writeHead(400).end('upgrade request required'),
    );
    server.on('upgrade', (request, socket, head) => this.upgrade(request, socket, head));
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(this.config.port, this.config.bindAddress, resolve);
    });
    this.server = server;
    this.host.death?.addEventListener('abort', () => void this.stop());
  }

  async stop(): Promise<void> {
    for (const { timer } of this.tokens.values()) timer.cancel();
    this.tokens.clear();
    for (const socket of this.sockets) socket.destroy();
    const server = this.server;
    this.server = undefined;
    if (server) await new Promise<void>((resolve) => server.close(() => resolve()));
  }

  open(request: StreamingRequest): string {
    const oldest = this.tokens.size >= tokensMax ? this.tokens.keys().next().value : undefined;
    if (oldest !== undefined) this.take(oldest);
    const token = Buffer.from(this.host.ids.bytes(16)).toString('hex');
    const timer = this.host.timers.after(tokenLifetimeMs, () => this.tokens.delete(token));
    this.tokens.set(token, { request, timer });
    invariant(this.server, 'a streaming URL was asked for before the server runs');
    const { address, port } = this.server.address() as AddressInfo;
    return `http://${address}:${port}/${request.kind.toLowerCase()}/${token}`;
  }

  private take(token: string): StreamingRequest | undefined {
    const found = this.tokens.get(token);
    this.tokens.delete(token);
    found?.timer.cancel();
    return found?.request;
  }

  private upgrade(http: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.sockets.add(socket);
    socket.once('close', () => this.sockets.delete(socket));
    socket.on('error', () => socket.destroy());
    socket.once('finish', () => {
      const timer = this.host.timers.after(lingerMax, () => socket.destroy());
      socket.once('close', () => timer.cancel());
    });
    const request = this.take((http.url ?? '').split('?')[0]?.split('/').at(-1) ?? '');
    if (!request) {
      socket.end('HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 0\r\n\r\n');
      return;
    }
    const wanted = (http.headers.upgrade ?? '').toLowerCase();
    const served =
      wanted === 'websocket'
        ? this.serveWebSocket(request, http, socket, head)
        : this.serveSpdy(request, http, socket, head);
    served.catch((error: unknown) => {
      this.host.logger.error('streaming connection failed', { kind: request.kind, error });
      socket.destroy();
    });
  }

  private async serveWebSocket(
    request: StreamingRequest,
    http: IncomingMessage,
    socket: Duplex,
    head: Buffer,
  ): Promise<void> {
    const offered = listOf(http.headers['sec-websocket-protocol']);
    const protocol = webSocketProtocol(request.kind, offered);
    if (protocol === undefined) {
      socket.end('HTTP/1.1 403 Forbidden\r\nConnection: close\r\nContent-Length: 0\r\n\r\n');
      return;
    }
    // The handshake agrees on what it finds there. It would reject the tunnel's name, which is no HTTP token.
    if (protocol === tunnelProtocol) {
      delete http.headers['sec-websocket-protocol'];
      this.tunnels.add(http);
    } else if (protocol !== '') http.headers['sec-websocket-protocol'] = protocol;
    const webSocket = await new Promise<WebSocket>((resolve) => {
      this.webSockets.handleUpgrade(http, socket, head, resolve);
    });
    const { timers } = this.host;
    if (protocol === tunnelProtocol) {
      const connection = new SpdyConnection(tunnel(webSocket), timers);
      return this.serveConnection(connection, request, protocol, Buffer.alloc(0));
    }
    if (request.kind !== 'portForward') await serveCommandOverWebSocket(webSocket, this.driver, request, timers);
    else await servePortForwardOverWebSocket(webSocket, this.driver, request, timers);
    // Some clients overlook a close frame that comes with the last message, and wait for the end of the connection.
    socket.end();
  }

  private async serveSpdy(
    request: StreamingRequest,
    http: IncomingMessage,
    socket: Duplex,
    head: Buffer,
  ): Promise<void> {
    const offered = http.rawHeaders.flatMap((name, at) =>
      at % 2 === 0 && name.toLowerCase() === 'x-stream-protocol-version' ? listOf(http.rawHeaders[at + 1]) : [],
    );
    const spoken = spokenOverSpdy(request.kind);
    const protocol = spoken.find((one) => offered.length === 0 || offered.includes(one));
    if (protocol === undefined) {
      socket.end(
        `HTTP/1.1 403 Forbidden\r\nX-Accept-Stream-Protocol-Versions: ${spoken.join(', ')}\r\nContent-Length: 0\r\n\r\n`,
      );
      return;
    }
    socket.write(
      `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\nX-Stream-Protocol-Version: ${protocol}\r\n\r\n`,
    );
    await this.serveConnection(new SpdyConnection(socket, this.host.timers), request, protocol, head);
  }

  private async serveConnection(
    connection: SpdyConnection,
    request: StreamingRequest,
    protocol: string,
    head: Buffer,
  ): Promise<void> {
    const reading = connection.run(head);
    if (request.kind === 'portForward') await servePortForward(connection, this.driver, request);
    else await serveCommand(connection, this.driver, request, protocol);
    await reading;
  }
}

function listOf(header: string | undefined): string[] {
  return (header ?? '').split(',').flatMap((item) => item.trim() || []);
}
