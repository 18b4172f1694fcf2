import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Duplex, pipeline } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { CertificateAuthority } from '@orrery/certificates';

const loopback = '127.0.0.1';

/** What a recording server has seen of one request. */
export interface SeenRequest {
  readonly url: string;
  readonly headers: NodeJS.Dict<string[]>;
  /** Common name of the client's certificate. */
  readonly client: string | undefined;
}

/** A proxy that takes every name for loopback. */
export interface RecordingProxy {
  readonly url: string;
  /** `CONNECT host:port`, `GET http://…` or `SOCKS host:port`, with ` as user:password` where the client logged in. */
  readonly requests: string[];
}

/** Servers and proxies on loopback, with a CA of their own and a folder for files. */
export class LoopbackServers {
  readonly folder = mkdtempSync(join(tmpdir(), 'orrery-test-outgoing-'));
  private readonly opened: (() => unknown)[] = [];

  private constructor(readonly authority: CertificateAuthority) {}

  static async create(): Promise<LoopbackServers> {
    return new LoopbackServers(await CertificateAuthority.create('company'));
  }

  get ca(): string {
    return this.authority.keyPair.certificate;
  }

  /** Returns its path. */
  file(name: string, content: string, mode = 0o600): string {
    writeFileSync(join(this.folder, name), content, { mode });
    return join(this.folder, name);
  }

  /** Writes a kubeconfig whose cluster, user and context are named `test`, and returns its path. */
  kubeconfig(cluster: object, user: object): string {
    const name = 'test';
    const contexts = [{ name, context: { cluster: name, user: name } }];
    const config = { 'current-context': name, contexts, clusters: [{ name, cluster }], users: [{ name, user }] };
    return this.file('kubeconfig', JSON.stringify(config));
  }

  /** Responds with `status` and `body`: over HTTPS for `names`, or over HTTP without them. */
  async recording(names?: string[]): Promise<{ port: number; seen: SeenRequest[]; status: number; body: string }> {
    const state = { port: 0, seen: [] as SeenRequest[], status: 200, body: '{}' };
    const server = await this.httpServer(names);
    server.on('request', ({ url = '', headersDistinct: headers, socket }, response) => {
      const client = names && (socket as TLSSocket).getPeerCertificate().subject?.CN?.toString();
      state.seen.push({ url, headers, client });
      response.writeHead(state.status, { 'content-type': 'application/json' }).end(state.body);
    });
    state.port = await this.listen(server);
    return state;
  }

  /** With `login`, other clients get 407. */
  async proxy(scheme: 'http' | 'https' | 'socks5' = 'http', login?: string): Promise<RecordingProxy> {
    const requests: string[] = [];
    const server =
      scheme === 'socks5'
        ? net.createServer((socket) => void serveSocks(socket, requests))
        : serveProxy(await this.httpServer(scheme === 'https' ? [loopback] : undefined), requests, login);
    return { url: `${scheme}://${loopback}:${await this.listen(server)}`, requests };
  }

  async listen(server: net.Server): Promise<number> {
    this.opened.push(() => server.close());
    server.on('connection', (socket) => this.opened.push(() => socket.destroy()));
    await once(server.listen(0, loopback), 'listening');
    return (server.address() as net.AddressInfo).port;
  }

  /** Closes it with the servers. */
  using<T extends { close(): unknown }>(client: T): T {
    this.opened.unshift(() => client.close());
    return client;
  }

  close(): void {
    for (const close of this.opened.splice(0)) close();
    rmSync(this.folder, { recursive: true });
  }

  private async httpServer(names: string[] | undefined): Promise<http.Server> {
    if (!names) return http.createServer();
    const { certificate: cert, key } = await this.authority.issue({ commonName: 'server', names });
    return https.createServer({ cert, key, ca: this.ca, requestCert: true, rejectUnauthorized: false });
  }
}

function serveProxy(server: http.Server, requests: string[], login: string | undefined): http.Server {
  const admits = ({ method, url, headers }: http.IncomingMessage) => {
    const given = Buffer.from(headers['proxy-authorization']?.slice('Basic '.length) ?? '', 'base64').toString();
    requests.push(`${method} ${url}${given && ` as ${given}`}`);
    return login === undefined || given === login;
  };
  server.on('connect', (request, socket) => {
    if (!admits(request)) return void socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    relay(socket, Number(request.url?.split(':').at(-1)));
  });
  return server.on('request', (request, response) => {
    if (!admits(request)) return void response.writeHead(407).end();
    const { port, pathname, search } = new URL(request.url ?? '');
    const { method, headers } = request;
    const onward = http.request({ host: loopback, port, path: pathname + search, method, headers, agent: false });
    request.pipe(onward).on('response', (answer) => answer.pipe(response.writeHead(answer.statusCode ?? 502)));
  });
}

/** RFC 1928 and 1929, for clients that name a domain. */
async function serveSocks(socket: net.Socket, requests: string[]): Promise<void> {
  const exchange = async (reply: number[]) => {
    socket.write(Buffer.from(reply));
    return (await once(socket, 'data'))[0] as Buffer;
  };
  const methods = (await exchange([])).subarray(2);
  let [request, login] = [await exchange([5, methods.includes(2) ? 2 : 0]), ''];
  if (methods.includes(2)) {
    const userEnd = 2 + request.readUInt8(1);
    login = ` as ${request.subarray(2, userEnd)}:${request.subarray(userEnd + 1)}`;
    request = await exchange([1, 0]);
  }
  const port = request.readUInt16BE(request.length - 2);
  requests.push(`SOCKS ${request.subarray(5, -2)}:${port}${login}`);
  socket.write(Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]));
  relay(socket, port);
}

function relay(client: Duplex, port: number): void {
  pipeline(client, net.connect(port, loopback), client, () => client.destroy());
}
