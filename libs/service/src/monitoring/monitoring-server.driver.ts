import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { AccessReviews, type ClientUser, certificateUser } from '@orrery/client';
import { type Host, listenAt } from '@orrery/runtime';
import { goServerOptions, serverCloser } from '@orrery/runtime/http';
import { HealthEndpoints } from '../health/health-endpoints.ts';
import { healthMetrics } from '../health/health-metrics.ts';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { modernCiphers } from '../modern-ciphers.ts';
import { metricsMediaType } from '../text-server/text-server.driver.ts';
import type { MonitoredService, MonitoringConfig } from './monitoring.ts';
import { ZPages } from './z-pages.ts';

const textMediaType = 'text/plain; charset=utf-8';
/** Everybody may read them, as upstream's `--authorization-always-allow-paths` has it. */
const openPaths: ReadonlySet<string> = new Set(['/healthz', '/livez', '/readyz']);
const anonymous: ClientUser = { username: 'system:anonymous', groups: ['system:unauthenticated'] };

/** `/metrics`, `/metrics/slis`, `/configz`, `/healthz`, `/livez` and `/readyz` over HTTPS. Clients need the right to `get` the path as a non-resource URL. */
export class MonitoringServer {
  private server: Server | undefined;
  private close: (() => Promise<void>) | undefined;
  private readonly healthCounts = new MetricsRegistry();
  private readonly health: HealthEndpoints;
  private readonly reviews: AccessReviews;
  private readonly zPages: ZPages | undefined;

  constructor(
    private readonly config: MonitoringConfig,
    private readonly service: MonitoredService,
    private readonly host: Host,
  ) {
    const { check, api } = service;
    const readiness = { name: check.checkName, readinessOnly: true, problem: () => check.health() };
    this.health = new HealthEndpoints([readiness], healthMetrics(this.healthCounts));
    this.reviews = new AccessReviews(api, host.clock);
    const flags = { 'bind-address': config.bindAddress, 'secure-port': config.port };
    const paths = ['/configz', '/metrics', ...openPaths];
    this.zPages = service.component && new ZPages({ ...service.component, paths, flags }, host.clock);
  }

  /** The port in use: a free one where the configuration has 0. */
  get port(): number {
    return (this.server?.address() as AddressInfo | null)?.port ?? 0;
  }

  /** Rejects where the port cannot be had. */
  async start(): Promise<void> {
    const { bindAddress, port } = this.config;
    const tls = { ...secureContext(this.config), requestCert: true, rejectUnauthorized: false };
    const server = createServer(
      { ...goServerOptions, ...tls },
      (request, response) => void this.answer(request, response),
    );
    this.close = serverCloser(server);
    await listenAt(server, { bindAddress, port });
    this.server = server;
    this.host.death?.addEventListener('abort', () => void this.stop());
  }

  async stop(): Promise<void> {
    if (this.server === undefined) return;
    this.server = undefined;
    await this.close?.();
  }

  renewCertificates(config: MonitoringConfig): void {
    this.server?.setSecureContext(secureContext(config));
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = 'GET', url = '/' } = request;
    // Who checks the client and who answers must see the same path.
    const target = URL.parse(url, 'https://service');
    if (target === null) return end(response, 400, 'Bad Request\n');
    const { pathname: path, searchParams: query } = target;
    const refusal = openPaths.has(path) ? undefined : await this.refusalOf(request, method.toLowerCase(), path);
    if (refusal !== undefined) return refuse(response, refusal);
    if (method !== 'GET' && method !== 'HEAD') return end(response, 405, 'Method Not Allowed\n');
    const health = await this.health.answer(path, query);
    if (health !== undefined) return end(response, health.status, health.text);
    if (path === '/metrics') return end(response, 200, this.service.metrics.text(), metricsMediaType);
    if (path === '/metrics/slis') return end(response, 200, this.healthCounts.text(), metricsMediaType);
    if (path === '/configz') return endJson(response, 200, this.service.configuration);
    const page = this.zPages?.answer(path, request.headers.accept);
    end(response, page?.status ?? 404, page?.text ?? '404 page not found\n', page?.mediaType);
  }

  /** Why the client may not do that; `undefined` where it may. */
  private async refusalOf(request: IncomingMessage, verb: string, path: string): Promise<Refusal | undefined> {
    const { authorization } = request.headers;
    const credentials = { certificateUser: certificateUser(request.socket as TLSSocket), authorization };
    try {
      const isUnknown = credentials.certificateUser === undefined && authorization === undefined;
      const user = isUnknown ? anonymous : await this.reviews.userOf(credentials);
      if (user === undefined) return { code: 401, reason: 'Unauthorized', message: 'Unauthorized' };
      if (await this.reviews.isAllowed(user, { nonResourceAttributes: { verb, path } })) return undefined;
      const message = `forbidden: User "${user.username ?? ''}" cannot ${verb} path "${path}"`;
      return { code: 403, reason: 'Forbidden', message };
    } catch (error) {
      this.host.logger.warn('client of the metrics not reviewed', { error });
      return { code: 500, reason: 'InternalError', message: 'the API server does not tell who may read this' };
    }
  }
}

interface Refusal {
  readonly code: 401 | 403 | 500;
  readonly reason: string;
  readonly message: string;
}

function secureContext({ certificate, key, clientCertificateAuthority }: MonitoringConfig): SecureContextOptions {
  return { cert: certificate, key, ca: clientCertificateAuthority, ciphers: modernCiphers };
}

function refuse(response: ServerResponse, refusal: Refusal): void {
  endJson(response, refusal.code, { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', ...refusal });
}

function end(response: ServerResponse, status: number, text: string, mediaType = textMediaType): void {
  response.writeHead(status, { 'content-type': mediaType }).end(text);
}

function endJson(response: ServerResponse, status: number, value: object): void {
  end(response, status, `${JSON.stringify(value)}\n`, 'application/json');
}
