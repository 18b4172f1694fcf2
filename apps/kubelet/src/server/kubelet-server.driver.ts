import { type FSWatcher, watch } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { resolve as resolvePath } from 'node:path';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { certificateUser } from '@orrery/client';
import { CriError } from '@orrery/cri';
import { errorMessage, type Host, listenAt, type Milliseconds } from '@orrery/runtime';
import { goServerOptions, proxiedHeaderBytesMax, serverCloser, UpgradeAwareMessage } from '@orrery/runtime/http';
import { modernCiphers, type ZPages } from '@orrery/service';
import type { KubeletHttpsConfig } from '../kubelet-config.ts';
import type { NodeLogFolder } from '../volumes/node-log-folder.ts';
import type { ClientAccess } from './client-access.ts';
import type { KubeletApi } from './kubelet-api.ts';
import { KubeletApiError } from './kubelet-api-error.ts';
import { type KubeletRequest, parseKubeletRequest, requestUrl } from './kubelet-request.ts';
import { sendNodeLogs } from './node-logs.driver.ts';
import { passThrough, refuse, streamingUrl } from './pass-through.driver.ts';
import { tunnelToPod } from './pod-tunnel.driver.ts';

const textMediaType = 'text/plain; charset=utf-8';
const metricsMediaType = 'text/plain; version=0.0.4; charset=utf-8';

/** A follower of a log looks again after this long even when nothing told it to; sooner where nothing can tell. */
const followInterval: Milliseconds = 1_000;
const unwatchedInterval: Milliseconds = 100;

/** The kubelet's API over HTTPS, for clients whose certificate or token names a user that may use the node. Exec, attach and port-forward are passed on to the runtime byte by byte. */
export class KubeletServer {
  private server: Server | undefined;
  private close: (() => Promise<void>) | undefined;

  constructor(
    private config: KubeletHttpsConfig,
    private readonly api: KubeletApi,
    private readonly logFolder: NodeLogFolder,
    private readonly host: Host,
    private readonly access: ClientAccess,
    private readonly zPages: ZPages,
    private readonly networkNamespace?: string,
  ) {}

  get port(): number {
    return (this.server?.address() as AddressInfo | null)?.port ?? 0;
  }

  async start(): Promise<void> {
    const { bindAddress, port } = this.config;
    const tls = { ...secureContext(this.config), requestCert: true, rejectUnauthorized: false };
    const server = createServer(
      { ...goServerOptions, ...tls, IncomingMessage: UpgradeAwareMessage, maxHeaderSize: proxiedHeaderBytesMax },
      (request, response) => void this.answer(request, response),
    );
    server.on(
      'upgrade',
      (request: IncomingMessage, socket: Duplex, head: Buffer) => void this.upgrade(request, socket, head),
    );
    server.on('tlsClientError', (error) => this.host.logger.debug('kubelet client refused', { error }));
    this.close = serverCloser(server);
    await listenAt(server, { bindAddress, port, networkNamespace: this.networkNamespace });
    this.server = server;
    this.host.death?.addEventListener('abort', () => void this.stop());
  }

  async stop(): Promise<void> {
    if (this.server === undefined) return;
    this.server = undefined;
    await this.close?.();
  }

  /** For new connections. */
  renewCertificates(config: KubeletHttpsConfig): void {
    this.config = config;
    this.server?.setSecureContext(secureContext(config));
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    try {
      await this.authorize(request);
      const wanted = parseKubeletRequest(requestUrl(request.url), this.host.clock.now());
      if (!wanted) {
        const page = this.zPages.answer(requestUrl(request.url).pathname, request.headers.accept);
        end(response, page?.status ?? 404, page?.text ?? '404 page not found\n', page?.mediaType);
        return;
      }
      // The right to read is not enough for these.
      if ((wanted.kind === 'run' || wanted.kind === 'checkpoint') && request.method !== 'POST')
        throw new KubeletApiError(405, '405: Method Not Allowed');
      await this.serve(wanted, response);
    } catch (error) {
      if (response.headersSent) response.destroy();
      else end(response, error instanceof KubeletApiError ? error.statusCode : 500, errorMessage(error));
    }
  }

  private async authorize({ socket, headers, method = 'GET', url }: IncomingMessage): Promise<void> {
    const { authorization } = headers;
    const credentials = { certificateUser: certificateUser(socket as TLSSocket), authorization };
    await this.access.require(credentials, method, requestUrl(url).pathname);
  }

  private async serve(wanted: KubeletRequest, response: ServerResponse): Promise<void> {
    switch (wanted.kind) {
      case 'healthz':
        end(response, 200, 'ok');
        return;
      case 'pods':
        endJson(response, this.api.pods());
        return;
      case 'configuration':
        endJson(response, this.api.configuration);
        return;
      case 'statsSummary':
        endJson(response, await this.api.summary());
        return;
      case 'metrics':
        end(response, 200, this.api.metrics(), metricsMediaType);
        return;
      case 'resourceMetrics':
        end(response, 200, await this.api.stats.resources(), metricsMediaType);
        return;
      case 'cadvisorMetrics':
        end(response, 200, await this.api.stats.cadvisor(), metricsMediaType);
        return;
      case 'probeMetrics':
        end(response, 200, this.api.stats.probes(), metricsMediaType);
        return;
      case 'logs':
        await this.sendLogs(wanted, response);
        return;
      case 'nodeLogs':
        return sendNodeLogs(this.logFolder, wanted, response);
      case 'runningPods':
        return endJson(response, await this.api.runningPods());
      case 'run':
        return end(response, 200, await this.api.run(wanted.path, wanted.command));
      case 'checkpoint':
        return endJson(response, { items: [await this.api.checkpoint(wanted.path, wanted.timeout)] });
      case 'tunnel':
      case 'stream':
        end(response, 400, 'Upgrade request required');
        return;
      default:
        wanted satisfies never;
    }
  }

  private async sendLogs(wanted: Extract<KubeletRequest, { kind: 'logs' }>, response: ServerResponse): Promise<void> {
    const gone = new AbortController();
    response.once('close', () => gone.abort());
    const changed = (path: string, signal: AbortSignal) => fileChanged(resolvePath(this.logFolder.pods, path), signal);
    const lines = await this.api.logs(wanted.path, wanted.options, changed, gone.signal);
    response.writeHead(200, { 'content-type': 'text/plain' });
    response.flushHeaders();
    await pipeline(lines, response).catch((error: unknown) => {
      if (!gone.signal.aborted) throw error;
    });
  }

  private async upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    socket.on('error', () => socket.destroy());
    try {
      await this.authorize(request);
      const wanted = parseKubeletRequest(requestUrl(request.url), this.host.clock.now());
      if (wanted?.kind === 'tunnel') {
        if (this.api.tunnelsTo(wanted.address)) tunnelToPod(socket, head, wanted.address, wanted.port);
        else refuse(socket, 502, 'EHOSTUNREACH');
        return;
      }
      if (wanted?.kind !== 'stream') {
        refuse(socket, 404, 'not found');
        return;
      }
      if (needsPorts(request) && wanted.request.kind === 'portForward' && wanted.request.ports.length === 0) {
        refuse(socket, 400, 'query parameter "port" is required');
        return;
      }
      const url = streamingUrl(await this.api.streamUrl(wanted.request));
      passThrough(request, socket, head, url);
    } catch (error) {
      const isMissing = error instanceof CriError && error.code === 'notFound';
      refuse(socket, error instanceof KubeletApiError ? error.statusCode : isMissing ? 404 : 500, errorMessage(error));
    }
  }
}

function secureContext({ certificate, key, clientCertificateAuthority }: KubeletHttpsConfig): SecureContextOptions {
  return { cert: certificate, key, ca: clientCertificateAuthority, ciphers: modernCiphers };
}

/** Over SPDY each stream names its port; a plain WebSocket has channels for the ports that the request names. */
function needsPorts({ headers }: IncomingMessage): boolean {
  const protocols = headers['sec-websocket-protocol'] ?? '';
  return headers.upgrade?.toLowerCase() === 'websocket' && !protocols.includes('SPDY/3.1+');
}

/** Resolves when the file has changed, after a while, or when `signal` aborts. */
function fileChanged(path: string, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    let watcher: FSWatcher | undefined;
    const done = () => {
      clearTimeout(timer);
      watcher?.close();
      signal.removeEventListener('abort', done);
      resolve();
    };
    let timer = setTimeout(done, followInterval);
    signal.addEventListener('abort', done, { once: true });
    try {
      watcher = watch(path, done);
      watcher.once('error', done);
    } catch {
      clearTimeout(timer);
      timer = setTimeout(done, unwatchedInterval);
    }
  });
}

function end(response: ServerResponse, statusCode: number, text: string, mediaType = textMediaType): void {
  response.writeHead(statusCode, { 'content-type': mediaType }).end(text);
}

function endJson(response: ServerResponse, value: object): void {
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(value));
}
