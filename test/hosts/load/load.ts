import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { eventually } from '../../support/eventually.ts';
import { repository, succeeded } from '../../support/orrery-command.ts';
import type { Host } from '../harness/host.ts';
import type { HostCluster } from '../harness/host-cluster.ts';
import { type Attempt, isSteady, type Outage, outageOf, parseAttempts, worstOf } from './attempts.ts';
import { podClients } from './pod-clients.ts';

/** `api` is pods that call the `kubernetes` Service. */
export type ClientKind = 'writes' | 'events' | 'dns' | 'api' | 'ingress';

/** A shell pattern, in a server's data directory. */
export const eventBlocks = 'nats/jetstream/jetstream/?G/streams/*_events_orders/msgs/*.blk';

const readTimeoutMs = 600_000;
const namespace = 'load';
const configMaps = `/api/v1/namespaces/${namespace}/configmaps`;

/** Clients that keep using a cluster. They record each request in a journal that is on no host's disk. */
export class Load {
  private readonly cluster: HostCluster;
  private readonly directory: string;
  private readonly journal: string;
  private readonly kinds: ClientKind[] = [];

  constructor(cluster: HostCluster) {
    this.cluster = cluster;
    this.directory = join(cluster.project, 'load');
    this.journal = join(this.directory, 'journal');
  }

  /** Writes the service that emits and consumes events, and returns its flag for `orrery up`. */
  prepare(): string {
    cpSync(join(repository, 'test/hosts/load/testdata'), this.directory, { recursive: true });
    mkdirSync(this.journal);
    const modules = join(this.directory, 'node_modules');
    mkdirSync(modules);
    symlinkSync(join(repository, 'node_modules/@nestjs'), join(modules, '@nestjs'));
    const service = join(this.directory, 'ledger.mjs');
    if (!existsSync(join(this.cluster.project, 'node_modules/orrery'))) {
      symlinkSync(join(repository, 'node_modules/@orrery'), join(modules, '@orrery'));
      writeFileSync(
        service,
        readFileSync(service, 'utf8')
          .replace("'orrery/api", "'@orrery/api")
          .replaceAll(/'orrery(\/controller)?/g, "'@orrery/operator"),
      );
    }
    return `--service=${service}`;
  }

  /** `intervalMs` slows down these, and the clients outside the cluster. */
  startEvents(intervalMs = 0): void {
    writeFileSync(join(this.journal, 'start'), `${intervalMs}`);
    this.kinds.push('events');
  }

  async startWritesAndEvents(intervalMs = 0): Promise<void> {
    await this.cluster.client.kubectl('create', 'namespace', namespace);
    this.startEvents(intervalMs);
    await this.startOutside('writes', `${this.cluster.proxyUrl}${configMaps}`);
  }

  /** After `startWritesAndEvents`. */
  async startPodClients(): Promise<void> {
    await this.cluster.client.apply(podClients(namespace, this.journal));
    this.kinds.push('dns', 'api');
  }

  startIngressClient(address: string): Promise<void> {
    return this.startOutside('ingress', `http://${address}/`);
  }

  /** Resolves when every client succeeds, apart from those on the `absent` host. */
  async untilSteady(absent?: Host): Promise<void> {
    const from = uptime();
    await eventually('all clients succeed', async () => {
      for (const kind of this.kinds)
        for (const host of this.hostsOf(kind, absent)) {
          const attempts = this.attempts(kind, host);
          if (isSteady(attempts, from, uptime())) continue;
          throw new Error(`${kind} on ${host.name}, at ${uptime()}: ${JSON.stringify(attempts.slice(-4))}`);
        }
      return true;
    });
  }

  /** Of each kind's worst client since the uptime `from`, apart from those on the `absent` host. */
  outages(from: number, absent?: Host): Map<ClientKind, Outage> {
    const of = (kind: ClientKind) =>
      this.hostsOf(kind, absent).map((host) => outageOf(this.attempts(kind, host), from, uptime()));
    return new Map(this.kinds.map((kind) => [kind, worstOf(of(kind))]));
  }

  /** Throws unless each server has every write that was acknowledged so far, and every such event gets handled. */
  async verify(): Promise<{ writes: number; events: number }> {
    const [writes, events] = [this.acknowledged('writes'), this.acknowledged('events')];
    for (const server of this.cluster.servers) {
      const listed = await server.kubectl('get', '--raw', configMaps);
      requireAll(`writes on ${server.name}`, writes, listed.match(/write-\d+/g));
    }
    await this.verifyHandled(events);
    return { writes: writes.length, events: events.length };
  }

  /** Throws unless each of these events gets handled. */
  async verifyHandled(events = this.acknowledged('events')): Promise<void> {
    await eventually('all events are handled', async () => {
      requireAll('handled events', events, this.acknowledged('handled'));
      return true;
    });
  }

  /** Throws unless the stream still has every acknowledged event, also those that were handled before a fault. */
  async verifyStream(): Promise<void> {
    const events = this.acknowledged('events');
    const command = ['orrery', 'events', 'events.orders', '--tail=1000000'];
    // Each event takes a round trip to the stream's leader, so with a delay only the leader's host finishes soon.
    const reads = this.cluster.servers.map((server) => server.run(command, '', readTimeoutMs).then(succeeded));
    requireAll('events in the stream', events, (await Promise.any(reads)).match(/[\da-f-]{36}/g));
  }

  /** Throws unless these events are in the server's own message files. */
  async verifyFiles(server: Host, events: readonly string[]): Promise<void> {
    const found = await server.shell(`cat .orrery/${eventBlocks} | grep -aoE '[0-9a-f]{8}-[0-9a-f-]{27}'`);
    requireAll(`events on ${server.name}`, events, found.split('\n'));
  }

  deliveriesOf(event: string | undefined): number {
    return this.acknowledged('handled').filter((handled) => handled === event).length;
  }

  /** The IDs of the events that have been acknowledged so far. */
  storedEvents(): string[] {
    return this.acknowledged('events');
  }

  /** The host on which a server's API server calls the service's webhook. */
  async webhookHostOf(server: Host): Promise<string> {
    const template = { spec: { containers: [{ name: 'main', image: 'none' }] } };
    const object = JSON.stringify({ apiVersion: 'v1', kind: 'PodTemplate', metadata: { name: 'guest' }, template });
    const create = ['kubectl', 'create', '--validate=false', '--dry-run=server', '-f', '-'];
    return succeeded(await server.run([...create, '-o=jsonpath={.metadata.labels.host}'], object));
  }

  private async startOutside(kind: ClientKind, url: string): Promise<void> {
    const script = join(this.directory, 'outside-client.mjs');
    await this.cluster.client.shell('node "$@" > $2.log 2>&1 &', script, kind, url);
    this.kinds.push(kind);
  }

  private hostsOf(kind: ClientKind, absent: Host | undefined): Host[] {
    const { client, servers, members } = this.cluster;
    const hosts = { writes: [client], ingress: [client], events: servers, dns: members, api: members };
    return hosts[kind].filter((host) => host !== absent);
  }

  private acknowledged(kind: ClientKind | 'handled'): string[] {
    const { client, hosts } = this.cluster.network;
    const attempts = [client, ...hosts].flatMap((host) => this.attempts(kind, host));
    return attempts.filter(({ isOk }) => isOk).map(({ detail }) => detail);
  }

  private attempts(kind: ClientKind | 'handled', host: Host): Attempt[] {
    const file = join(this.journal, `${kind}.${host.name}`);
    return existsSync(file) ? parseAttempts(readFileSync(file, 'utf8')) : [];
  }
}

function requireAll(what: string, acknowledged: readonly string[], found: readonly string[] | null): void {
  if (acknowledged.length === 0) throw new Error(`${what}: none was acknowledged`);
  const present = new Set(found);
  const missing = acknowledged.filter((item) => !present.has(item));
  if (missing.length > 0)
    throw new Error(`${what}: ${missing.length} of ${acknowledged.length} are missing, such as ${missing.slice(0, 5)}`);
}
