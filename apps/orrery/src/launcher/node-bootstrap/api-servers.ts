import { isDeepStrictEqual } from 'node:util';
import { ConfigMap } from '@orrery/api/objects';
import { type ApiClient, CoalescedSync, createInformers, HttpApiClient } from '@orrery/client';
import { type Disk, errorMessage, type Host, type Milliseconds } from '@orrery/runtime';
import { within } from '../../channels/admin/wait-timeout.ts';
import { bumpRevision } from '../../data-directory/revision-bump.ts';
import { clusterIdOf, serverListIn, serverListKey } from '../../data-directory/server-list.ts';
import type { BackendAddress } from '../load-balancer/backend.driver.ts';
import { LoadBalancer } from '../load-balancer/load-balancer.driver.ts';
import { authorityHash, withApi } from './cluster-discovery.ts';
import { JoinError, UnavailableError } from './join-error.ts';
import { type NodeFacts, nodeFactsKey } from './join-objects.ts';
import { accessOf, type NodeCredentials } from './node-credentials.ts';

const file = 'api-servers.json';
const factsTimeout: Milliseconds = 10_000;
const replacedAdvice = 'if all servers have other addresses by now, run orrery down and orrery join with one of them';
const serverListSelection = {
  namespace: serverListKey.namespace,
  fieldSelector: `metadata.name=${serverListKey.name}`,
};

/** A worker's way to the API: a load balancer on loopback for the servers that it last knew, with the address of `orrery join` as a fallback. */
export class ApiServers {
  private readonly balancer: LoadBalancer;
  /** URLs. Empty while the cluster has never had several servers. */
  private listed: readonly string[] = [];
  private clusterId: string | undefined;
  private credentials = (): NodeCredentials => this.joined;

  constructor(
    private readonly joined: NodeCredentials,
    private readonly disk: Disk,
    private readonly host: Host,
    processId: number,
  ) {
    this.balancer = new LoadBalancer({
      addresses: ['127.0.0.1'],
      port: 0,
      backends: [],
      isRemote: true,
      clusterIdAt: (address) => this.clusterIdAt(address),
      authority: joined.authority,
      processId,
      timers: host.timers,
      logger: host.logger.child({ unit: 'load-balancer' }),
    });
  }

  async start(): Promise<void> {
    const content = await this.disk.readFile(file);
    const stored = content && JSON.parse(Buffer.from(content).toString('utf8'));
    // The directory may have joined another cluster since.
    if (stored?.cluster === authorityHash(this.joined.authority)) {
      this.listed = stored.servers;
      this.clusterId = stored.clusterId;
    }
    this.balance(this.listed, this.clusterId);
    await this.balancer.start();
  }

  /** No worker can get a certificate for this address, so none can pass for a server. */
  get url(): string {
    return `https://127.0.0.1:${this.balancer.port}`;
  }

  /** Connections from an address that this host has lost would hang until their timeout. */
  closeConnections(): void {
    this.balancer.closeConnections();
  }

  /** From the first server that responds. It bypasses the balancer, so that a `JoinError` has each server's reason. */
  async readFacts(credentials: NodeCredentials): Promise<NodeFacts> {
    const { timers } = this.host;
    const read = (api: ApiClient) => within(factsIn(api), 'a response', factsTimeout, timers);
    const attempts = [...new Set([...this.listed, this.joined.server])].map((server) =>
      withApi({ ...accessOf(credentials), server, tlsServerName: 'localhost' }, timers, read, { attemptsMax: 1 }),
    );
    const facts = await Promise.any(attempts).catch(({ errors }: AggregateError) => {
      const Failure = errors.some((error) => error instanceof UnavailableError) ? UnavailableError : JoinError;
      const advice = this.listed.length > 0 && Failure === UnavailableError ? [replacedAdvice] : [];
      throw new Failure([...errors.map(errorMessage), ...advice].join('\n  '));
    });
    await this.balancer.identifyServers();
    return facts;
  }

  /** Watches the list of servers until the process exits. Resolves when it has been read. */
  async watch(credentials: () => NodeCredentials): Promise<void> {
    const { host } = this;
    this.credentials = credentials;
    const credentialSource = { current: async () => accessOf(credentials()), invalidate: () => undefined };
    const access = { server: this.url, certificateAuthority: this.joined.authority, credentialSource };
    const api = new HttpApiClient({ ...access, proxyUrl: false }, host.timers);
    const informers = createInformers({ api, host, sharesObjects: true });
    const maps = informers.for(ConfigMap, serverListSelection);
    const update = async (): Promise<void> => {
      const list = serverListIn(maps.lister.get(serverListKey));
      if (list === undefined || list.lastNumber === 1) return;
      const { apiPort = addressOf(this.joined.server).port } = await factsIn(api);
      const servers = list.servers.map(({ address }) => new URL(`https://${address}:${apiPort}`).origin);
      await this.remember(servers, clusterIdOf(list));
    };
    const sync = new CoalescedSync(update, host.timers, host.logger);
    maps.onChange(() => sync.request());
    await informers.start();
  }

  private clusterIdAt({ host, port }: BackendAddress): Promise<string> {
    const { timers } = this.host;
    const server = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
    const read = (api: ApiClient) => within(clusterIdIn(api), 'a response', factsTimeout, timers);
    const access = { ...accessOf(this.credentials()), server, tlsServerName: 'localhost' };
    return withApi(access, timers, read, { attemptsMax: 1 });
  }

  private async remember(servers: readonly string[], clusterId: string | undefined): Promise<void> {
    // First, because the disk may be full.
    this.balance(servers, clusterId);
    if (isDeepStrictEqual(servers, this.listed) && clusterId === this.clusterId) return;
    const cluster = authorityHash(this.joined.authority);
    await this.disk.writeFile(file, Buffer.from(JSON.stringify({ cluster, servers, clusterId })));
    this.listed = servers;
    this.clusterId = clusterId;
    this.host.logger.info('API servers listed', { servers });
  }

  private balance(servers: readonly string[], clusterId: string | undefined): void {
    this.balancer.setCluster(clusterId);
    this.balancer.setBackends(servers.map(addressOf), addressOf(this.joined.server));
  }
}

/** Empty for a cluster without an ID. For its first seconds, a restored cluster still stores the list of its original. */
async function clusterIdIn(api: ApiClient): Promise<string> {
  const { items, metadata } = await api.list(ConfigMap, serverListSelection);
  const [map] = items;
  const isOfOriginal = Number(metadata.resourceVersion) - Number(map?.metadata.resourceVersion) >= bumpRevision;
  return (!isOfOriginal && clusterIdOf(serverListIn(map))) || '';
}

async function factsIn(api: ApiClient): Promise<NodeFacts> {
  const facts = (await api.get(ConfigMap, nodeFactsKey))?.data?.facts;
  if (!facts) throw new Error(`there is no ConfigMap ${nodeFactsKey.name}`);
  return JSON.parse(facts);
}

function addressOf(server: string): BackendAddress {
  const { hostname, port } = new URL(server);
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 443) };
}
