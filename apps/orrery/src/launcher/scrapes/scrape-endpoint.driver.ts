import type { Server } from 'node:http';
import type { ClusterLauncher, ClusterLayout } from '@orrery/cluster';
import { metricsPathsOf } from '@orrery/monitoring';
import { errorMessage, type Host } from '@orrery/runtime';
import type { Part } from '@orrery/service';
import { closeServer } from '../../channels/admin/admin-socket.driver.ts';
import { handOver } from '../../data-directory/folder-owner.driver.ts';
import { freeApiPort } from '../../host/api-port.driver.ts';
import { otherKubelets } from './other-kubelets.driver.ts';
import { type PageRequest, servePages } from './page-server.driver.ts';
import { type ScrapeTarget, targetGroups, targetsOf } from './scrape-targets.ts';

/** In the data directory. A cluster without it opens no port. */
const accessFile = 'monitoring.json';
/** Discovery waits no longer for the API: it is needed most when the API is down. */
const nodeListTimeoutMs = 3_000;

/** Where Prometheus scrapes, on 127.0.0.1. The token grants nothing but metrics. */
export interface ScrapeAccess {
  readonly port: number;
  readonly token: string;
}

export interface ScrapeChoices {
  readonly port?: number | undefined;
  readonly rotatesToken?: boolean;
}

/** `/targets` for HTTP service discovery, and `/instances/NAME/metrics`. Port and token survive restarts of the cluster. */
export class ScrapeEndpoint implements Part {
  private access: ScrapeAccess | undefined;
  private server: Server | undefined;
  private ownTargets: readonly ScrapeTarget[] = [];
  /** As of the last list of nodes that succeeded. */
  private otherTargets: readonly ScrapeTarget[] = [];
  private readonly started = Promise.withResolvers<void>();
  /** The last change of the port; they happen one at a time. */
  private changing: Promise<unknown> = this.started.promise;
  private isStopped = false;

  constructor(
    private readonly launcher: ClusterLauncher,
    private readonly host: Host,
    private readonly layout: Pick<ClusterLayout, 'root' | 'kubeconfig'>,
  ) {}

  /** After the services: Prometheus would forget the targets that do not exist yet. */
  start(): void {
    const warn = (error: unknown) => this.host.logger.warn('metrics are not served', { error });
    this.started.resolve(this.resume().catch(warn));
  }

  /** Listens, from now on and after each start of the cluster. Throws if a chosen port is taken. */
  open(choices: ScrapeChoices): Promise<ScrapeAccess> {
    const opened = this.changing.then(() => this.change(choices));
    // The caller gets the error.
    this.changing = opened.catch(() => undefined);
    return opened;
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    if (this.server) await closeServer(this.server);
  }

  private async resume(): Promise<void> {
    this.ownTargets = targetsOf(this.launcher, this.host);
    const stored = await this.host.disk.readFile(accessFile);
    if (stored === undefined) return;
    const access: ScrapeAccess = JSON.parse(Buffer.from(stored).toString('utf8'));
    this.access = access;
    await this.listen(access.port);
  }

  private async change({ port: chosen, rotatesToken }: ScrapeChoices): Promise<ScrapeAccess> {
    const { access: former, host } = this;
    const served = this.server && former?.port;
    const port = chosen ?? served ?? (await freeApiPort(former?.port));
    const token = former && !rotatesToken ? former.token : Buffer.from(host.ids.bytes(32)).toString('base64url');
    if (port !== served) await this.listen(port);
    this.access = { port, token };
    await host.disk.writeFile(accessFile, Buffer.from(`${JSON.stringify(this.access)}\n`));
    handOver(this.layout.root);
    return this.access;
  }

  /** The former port stays open if this one cannot be bound. */
  private async listen(port: number): Promise<void> {
    const options = { address: '127.0.0.1', port, token: () => this.access?.token };
    const server = await servePages(options, (path, request) => this.page(path, request)).catch((cause: unknown) => {
      throw new Error(`cannot serve metrics on port ${port}: ${errorMessage(cause)}`, { cause });
    });
    const former = this.server;
    this.server = server;
    if (former) await closeServer(former);
    if (this.isStopped) await closeServer(server);
  }

  private async page(path: string, { host, signal }: PageRequest): Promise<string | object | undefined> {
    // The client's own address for us, so that discovery works through a tunnel.
    if (path === '/targets') return targetGroups(await this.discover(), host);
    const [, instance, page = ''] = /^\/instances\/([^/]+)(\/.*)$/.exec(path) ?? [];
    const isIt = (target: ScrapeTarget) => target.instance === instance;
    const target = this.ownTargets.find(isIt) ?? this.otherTargets.find(isIt);
    return target && metricsPathsOf(target.service).includes(page) ? target.read(page, signal) : undefined;
  }

  private async discover(): Promise<ScrapeTarget[]> {
    const { ownTargets, layout, host } = this;
    try {
      // A joined host reports only itself.
      if (ownTargets.some(({ service }) => service === 'apiserver'))
        this.otherTargets = await otherKubelets(layout.kubeconfig, ownTargets, AbortSignal.timeout(nodeListTimeoutMs));
    } catch (error) {
      host.logger.debug('nodes not listed for service discovery', { error });
    }
    return [...ownTargets, ...this.otherTargets];
  }
}
